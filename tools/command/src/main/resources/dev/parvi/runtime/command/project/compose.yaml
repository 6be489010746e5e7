# A cluster on this machine, for trials: @package-command@ && parvi bundle && docker compose up --build
#   http://localhost:8080/docs   the service, behind a load balancer
#   http://localhost:9080        the console
#   http://localhost:3000        Grafana
#   http://localhost:9090        Prometheus, with the alerts
# Nothing asks for a password, so the ports are open to this machine only.
name: @name@

x-node: &node
  build: .
  command: [run, --config, /etc/parvi/parvi.conf]
  configs: [{source: parvi, target: /etc/parvi/parvi.conf}]
  depends_on: [postgres]
  mem_limit: 1g
  # A node ends when the cluster has removed it.
  restart: on-failure
  stop_grace_period: 100s

services:
  node-1:
    <<: *node
    environment: {PARVI_NODE_NAME: node-1, PARVI_NODE_HOST: node-1}
  node-2:
    <<: *node
    environment: {PARVI_NODE_NAME: node-2, PARVI_NODE_HOST: node-2}
  node-3:
    <<: *node
    environment: {PARVI_NODE_NAME: node-3, PARVI_NODE_HOST: node-3}

  postgres:
    image: postgres:17
    environment: {POSTGRES_USER: parvi, POSTGRES_PASSWORD: parvi}
    volumes: ["postgres:/var/lib/postgresql/data"]

  balancer:
    image: haproxy:3.2
    configs: [{source: haproxy, target: /usr/local/etc/haproxy/haproxy.cfg}]
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:9080:9080"]

  prometheus:
    image: prom/prometheus:v3.5.0
    configs: [{source: prometheus, target: /etc/prometheus/prometheus.yml}]
    volumes: ["./@build@/parvi-runtime/helm/alerts.yaml:/etc/prometheus/alerts.yaml:ro,z"]
    ports: ["127.0.0.1:9090:9090"]

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/parvi-entities.json
    configs:
      - {source: grafana-source, target: /etc/grafana/provisioning/datasources/parvi.yaml}
      - {source: grafana-dashboards, target: /etc/grafana/provisioning/dashboards/parvi.yaml}
    volumes: ["./@build@/parvi-runtime/helm/dashboards:/dashboards:ro,z"]
    ports: ["127.0.0.1:3000:3000"]

volumes:
  postgres:

configs:
  parvi:
    content: |
      parvi.node {
        overlay = production
        cluster = "@name@"
        data = /data
        port = 25520
        entities = [/entities]
        management { host = "0.0.0.0", names = [node-1, node-2, node-3] }
        formation.contact-points = ["node-1:9080", "node-2:9080", "node-3:9080"]
      }
      # Remove batches if a proxy guards paths: it cannot see inside a batch.
      parvi.http { host = "0.0.0.0", batches = on }
      parvi.security { clients = open, operators = open }
      parvi.console.commands = on
      parvi.persistence {
        store = "postgres://parvi:parvi@postgres/parvi"
        auto-migrate = on
        give-up-after = 2m
      }
  haproxy:
    content: |
      resolvers containers
        parse-resolv-conf
        hold valid 1s
      defaults
        mode http
        timeout connect 2s
        timeout check 5s
        timeout client 1h
        timeout server 1h
        option redispatch 1
        option httpchk
        http-check send meth GET uri /ready ver HTTP/1.1 hdr Host localhost
        default-server check port 9080 inter 1s fall 2 resolvers containers init-addr none
      listen clients
        bind :8080
        balance roundrobin
        server node-1 node-1:8080
        server node-2 node-2:8080
        server node-3 node-3:8080
      listen console
        bind :9080
        server node-1 node-1:9080
        server node-2 node-2:9080 backup
        server node-3 node-3:9080 backup
  prometheus:
    content: |
      global: {scrape_interval: 10s, evaluation_interval: 10s}
      rule_files: [alerts.yaml]
      scrape_configs:
        - job_name: parvi
          static_configs: [{targets: ["node-1:9080", "node-2:9080", "node-3:9080"]}]
  grafana-source:
    content: |
      apiVersion: 1
      datasources:
        - {name: Prometheus, type: prometheus, url: "http://prometheus:9090", isDefault: true, jsonData: {timeInterval: 10s}}
  grafana-dashboards:
    content: |
      apiVersion: 1
      providers: [{name: parvi, options: {path: /dashboards}}]
