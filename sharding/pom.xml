<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.parvi</groupId>
    <artifactId>parvi</artifactId>
    <version>${revision}</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>parvi-sharding</artifactId>
  <name>Parvi: sharding</name>
  <description>Entity actors, routing, allocation of shards, diagnosis.</description>

  <dependencies>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-sharding_${scala.binary}</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-core</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-protobuf</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-telemetry</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_${scala.binary}</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-testkit_${scala.binary}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- Left out with the tests: -Dmaven.test.skip -->
      <id>tests</id>
      <activation>
        <property><name>!maven.test.skip</name></property>
      </activation>
      <dependencies>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
