# Set these for your surroundings:
#   shop.payments                                          the URL of the payment provider
#   spring.security.oauth2.resourceserver.jwt.issuer-uri   the issuer of the users' tokens
#   spring.security.oauth2.resourceserver.jwt.audiences    this shop; otherwise its tokens for other services are accepted

parvi:
  node:
    name: shop
    data: data

spring:
  datasource:
    # The statements also run on PostgreSQL, which several instances can share.
    url: jdbc:sqlite:shop.db?journal_mode=WAL
    hikari.maximum-pool-size: 1
  sql.init.mode: always

management:
  endpoints.web.exposure.include: health, prometheus
  endpoint.health:
    probes.enabled: true
    show-components: always
    show-details: when-authorized
    roles: SCOPE_office
