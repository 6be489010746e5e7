<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>
  <!-- The artifacts for users, and what all published poms have in common. It has no parent, so projects that
       import it get nothing of Parvi's build. -->
  <groupId>dev.parvi</groupId>
  <artifactId>parvi-bom</artifactId>
  <version>${revision}</version>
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
    <!-- The version of Parvi. ./release builds with another one. -->
    <revision>0.1.0-SNAPSHOT</revision>
    <parvi.version>${revision}</parvi.version>
    <protovalidate.version>1.3.0</protovalidate.version>
    <!-- The address of the public repository, which Maven Central requires. ./release fills it in. -->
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
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-pekko-import</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-kafka</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-spring-boot-starter</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-cluster</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-drill</artifactId><version>${parvi.version}</version></dependency>
      <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-servers</artifactId><version>${parvi.version}</version></dependency>
      <!-- A project shares its options with the node. -->
      <dependency><groupId>build.buf</groupId><artifactId>protovalidate</artifactId><version>${protovalidate.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!-- Writes the version into the pom that is installed or published. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>version</id>
            <phase>prepare-package</phase>
            <goals><goal>flatten</goal></goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <flattenedPomFilename>published-pom.xml</flattenedPomFilename>
              <keepCommentsInPom>true</keepCommentsInPom>
              <updatePomFile>true</updatePomFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Lets `./mvnw spotless:apply` skip this project. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <inherited>false</inherited>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
