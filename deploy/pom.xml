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
  <artifactId>parvi-deploy</artifactId>
  <name>Parvi: deploy</name>
  <description>The container image, the Helm chart, dashboards and alerts.</description>

  <dependencies>
    <dependency><groupId>com.marcnuri.helm-java</groupId><artifactId>helm-java</artifactId></dependency>
    <dependency><groupId>com.google.cloud.tools</groupId><artifactId>jib-core</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-apps</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-batch</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-policy</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-networking</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-autoscaling</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.fabric8</groupId><artifactId>kubernetes-model-rbac</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-runtime</artifactId><scope>test</scope></dependency>
    <!-- The tests load the settings of the chart. -->
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-cassandra</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-persistence-s3</artifactId><scope>test</scope></dependency>
    <!-- The image contains the build output of this dependency. -->
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-distribution</artifactId><type>pom</type><scope>test</scope></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-testkit-cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.parvi</groupId><artifactId>parvi-samples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>libraries-for-the-build-script</id>
            <phase>package</phase>
            <goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
