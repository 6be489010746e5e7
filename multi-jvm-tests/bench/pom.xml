<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.parvi</groupId>
    <artifactId>parvi</artifactId>
    <version>${revision}</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>parvi-bench</artifactId>
  <name>Parvi: multi-jvm-tests/bench</name>
  <description>Benchmarks.</description>

  <dependencies>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-command</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-client</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-samples</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-drill</artifactId></dependency>
    <!-- The versions that DBOS needs. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>2.23</version></dependency>
    <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>7.1.0</version></dependency>
    <dependency><groupId>dev.dbos</groupId><artifactId>transact</artifactId></dependency>
    <dependency><groupId>dev.restate</groupId><artifactId>sdk-java-http</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-pg-client</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-cassandra_${scala.binary}</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-distribution</artifactId><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <configuration>
          <plugins>
            <plugin kind="jvm-maven">
              <groupId>dev.parvi</groupId>
              <artifactId>parvi-protobuf</artifactId>
              <version>${project.version}</version>
              <mainClass>dev.parvi.protobuf.EntityGenerator</mainClass>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution>
            <goals><goal>generate</goal></goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-for-the-run-script</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
          <execution>
            <!-- Kamon's agent for KamonAgentIT. It is not part of the class path. -->
            <id>agent</id>
            <phase>package</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>io.kamon</groupId>
                  <artifactId>kanela-agent</artifactId>
                  <version>${kanela.version}</version>
                  <destFileName>kanela-agent.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>io.kamon</groupId>
                  <artifactId>kamon-bundle_${scala.binary}</artifactId>
                  <version>${kamon.version}</version>
                  <destFileName>kamon-bundle.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/agent</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
