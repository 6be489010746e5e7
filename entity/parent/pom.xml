<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent of projects that use Parvi. They inherit nothing of Parvi's own build. -->
  <parent>
    <groupId>dev.parvi</groupId>
    <artifactId>parvi-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../bom/pom.xml</relativePath>
  </parent>
  <artifactId>parvi-parent</artifactId>
  <packaging>pom</packaging>
  <name>Parvi: parent of your project</name>
  <description>Versions, code generator, tests and a node to try entities with.</description>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <protobuf.version>4.36.1</protobuf.version>
    <protovalidate.version>1.3.0</protovalidate.version>
    <junit.version>5.13.4</junit.version>
    <!-- What `mvn exec:java` runs. -->
    <parvi.arguments>dev</parvi.arguments>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>build.buf</groupId><artifactId>protovalidate</artifactId><version>${protovalidate.version}</version></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.6.2</version>
          <configuration>
            <mainClass>dev.parvi.runtime.command.Parvi</mainClass>
            <commandlineArgs>${parvi.arguments}</commandlineArgs>
            <includePluginDependencies>true</includePluginDependencies>
            <systemProperties>
              <!-- Addresses and short log lines instead of JSON. -->
              <systemProperty><key>parvi.terminal</key><value>true</value></systemProperty>
            </systemProperties>
          </configuration>
          <dependencies>
            <dependency><groupId>dev.parvi</groupId><artifactId>parvi-command</artifactId><version>${parvi.version}</version></dependency>
          </dependencies>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <!-- Lets `./mvnw spotless:apply` skip this project. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.9.0</version>
        <inherited>false</inherited>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.1</version>
        <configuration>
          <parameters>true</parameters>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>dev.parvi</groupId>
              <artifactId>parvi-entity</artifactId>
              <version>${parvi.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
        <executions>
          <execution>
            <!-- Lists entities and consumers in META-INF/services, and consumers in the lock files. -->
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Aparvi.services</arg>
                <arg>-Aparvi.lock=${basedir}/src/main/protobuf</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.5.4</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The generator fails without a .proto, as in this project itself. -->
      <id>protobuf</id>
      <activation>
        <file><exists>${basedir}/src/main/protobuf</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>io.github.ascopes</groupId>
            <artifactId>protobuf-maven-plugin</artifactId>
            <version>3.10.3</version>
            <configuration>
              <protocVersion>${protobuf.version}</protocVersion>
              <jvmMavenPlugins>
                <jvmMavenPlugin>
                  <groupId>dev.parvi</groupId>
                  <artifactId>parvi-protobuf</artifactId>
                  <version>${parvi.version}</version>
                  <mainClass>dev.parvi.protobuf.EntityGenerator</mainClass>
                  <options>entity,consumer,lock=${basedir}/src/main/protobuf</options>
                </jvmMavenPlugin>
              </jvmMavenPlugins>
            </configuration>
            <executions>
              <execution>
                <goals><goal>generate</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
