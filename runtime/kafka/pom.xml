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
  <artifactId>parvi-kafka</artifactId>
  <name>Parvi: kafka</name>
  <description>Events to Kafka, and commands from Kafka.</description>

  <dependencies>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-http-api</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-runtime</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-telemetry</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <!-- Declared here, so that applications get this version too. -->
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version><scope>runtime</scope></dependency>
    <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <parvi.kafka.lib>${project.build.directory}/kafka</parvi.kafka.lib>
          </systemPropertyVariables>
          <environmentVariables>
            <!-- Otherwise, slow but healthy nodes are removed from their cluster on a busy machine. -->
            <PARVI_NODE_OVERLAY>test</PARVI_NODE_OVERLAY>
          </environmentVariables>
        </configuration>
      </plugin>
      <plugin>
        <!--
          The broker is a dependency of this plugin, not of this module. So it is not part of any class path, and is only downloaded when this
          execution runs, for the tests that need it.
        -->
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>kafka</id>
            <phase>${servers.phase}</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/kafka"/>
                <mkdir dir="${project.build.directory}/kafka"/>
                <copy todir="${project.build.directory}/kafka" flatten="true" preservelastmodified="true">
                  <path>
                    <restrict>
                      <path refid="maven.plugin.classpath"/>
                      <rsel:not xmlns:rsel="antlib:org.apache.tools.ant.types.resources.selectors">
                        <rsel:or>
                          <rsel:name name="**/org/apache/ant/**"/>
                          <rsel:name name="**/org/apache/maven/**"/>
                          <rsel:name name="**/org/codehaus/plexus/**"/>
                        </rsel:or>
                      </rsel:not>
                    </restrict>
                  </path>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka_2.13</artifactId>
            <version>${kafka.version}</version>
          </dependency>
          <!-- The broker's log. Kafka needs this version of SLF4J. -->
          <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-simple</artifactId>
            <version>1.7.36</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Skipped together with the tests by -Dmaven.test.skip -->
      <id>tests</id>
      <activation>
        <property><name>!maven.test.skip</name></property>
      </activation>
      <dependencies>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-samples</artifactId><scope>test</scope></dependency>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-cluster</artifactId><scope>test</scope></dependency>
        <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-servers</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
