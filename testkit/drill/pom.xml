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
  <artifactId>parvi-testkit-drill</artifactId>
  <name>Parvi: testkit/drill</name>
  <description>The harness for runs with faults, random failures from a seed, and the checkers of histories.</description>

  <properties>
    <!-- The JDK has no public API for signals, and warns about the internal one. -->
    <maven.javadoc.failOnWarnings>false</maven.javadoc.failOnWarnings>
  </properties>

  <dependencies>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-command</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-cluster</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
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
            <goals>
              <goal>generate-test</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Left out with the tests: -Dmaven.test.skip -->
      <id>tests</id>
      <activation>
        <property><name>!maven.test.skip</name></property>
      </activation>
      <dependencies>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
