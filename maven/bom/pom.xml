<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <!-- The artifacts for users, and what all published poms have in common. It has no parent, so projects that
       import it get nothing of Parvi's build. -->
  <groupId>dev.parvi</groupId>
  <artifactId>parvi-bom</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Parvi: bom</name>
  <description>The versions of Parvi's artifacts, to import into dependencyManagement.</description>
  <url>${parvi.url}</url>
  <organization>
    <name>Parvi</name>
  </organization>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Parvi developers</name>
      <organization>Parvi</organization>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
    <connection>scm:git:${parvi.url}</connection>
    <url>${parvi.url}</url>
  </scm>

  <properties>
    <parvi.version>0.1.0-SNAPSHOT</parvi.version>
    <!-- The address of the public repository. Maven Central requires it. -->
    <parvi.url/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-protobuf</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-entity</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-client</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-runtime</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-sqlite</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-postgres</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-cassandra</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-s3</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-command</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-kafka</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-spring-boot-starter</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-cluster</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-drill</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-servers</artifactId><version>${parvi.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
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
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Its name is not `release`, because projects with parvi-parent inherit it. -->
      <id>parvi-release</id>
      <properties>
        <maven.javadoc.failOnWarnings>true</maven.javadoc.failOnWarnings>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <executions>
              <execution>
                <id>sources</id>
                <goals><goal>jar-no-fork</goal></goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <detectJavaApiLink>false</detectJavaApiLink>
              <doclint>all,-missing</doclint>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals><goal>jar</goal></goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>signatures</id>
                <phase>verify</phase>
                <goals><goal>sign</goal></goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
