<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- The parent of projects that use Parvi. They inherit nothing of Parvi's own build. -->
  <parent>
    <groupId>dev.parvi</groupId>
    <artifactId>parvi-bom</artifactId>
    <version>${revision}</version>
    <relativePath>../bom/pom.xml</relativePath>
  </parent>
  <artifactId>parvi-parent</artifactId>
  <packaging>pom</packaging>
  <name>Parvi: parent of your project</name>
  <description>Versions, code generator, tests and a node to try entities with.</description>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <protobuf.version>4.36.1</protobuf.version>
    <junit.version>5.14.4</junit.version>
    <!-- What the generator writes; http-client adds the client for other programs. -->
    <parvi.generate>entity,consumer</parvi.generate>
    <!-- Whether an entity, a consumer or a handler that a node cannot load fails the build. -->
    <parvi.check-classes>true</parvi.check-classes>
    <!-- What `mvn exec:java` runs. -->
    <parvi.arguments>dev</parvi.arguments>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- A project shares it with the node. -->
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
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
          <version>3.8.1</version>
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
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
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
            <!-- Lists entities and consumers in builds of IDEs, which run the compiler but no other plugins. -->
            <id>default-compile</id>
            <configuration>
              <compilerArgs combine.children="append">
                <arg>-Aparvi.services</arg>
              </compilerArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
      <plugin>
        <!-- Nodes report this name and version in /status and in traces. -->
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration>
          <archive>
            <manifestEntries>
              <Implementation-Title>${project.artifactId}</Implementation-Title>
              <Implementation-Version>${project.version}</Implementation-Version>
            </manifestEntries>
          </archive>
        </configuration>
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
            <version>5.1.14</version>
            <configuration>
              <protoc>${protobuf.version}</protoc>
              <!-- Otherwise the classes of renamed and removed messages would remain. -->
              <incrementalCompilation>false</incrementalCompilation>
              <cleanOutputDirectories>true</cleanOutputDirectories>
              <!-- For parvi proto. -->
              <embedSourcesInClassOutputs>true</embedSourcesInClassOutputs>
              <plugins>
                <plugin kind="jvm-maven">
                  <groupId>dev.parvi</groupId>
                  <artifactId>parvi-protobuf</artifactId>
                  <version>${parvi.version}</version>
                  <mainClass>dev.parvi.protobuf.EntityGenerator</mainClass>
                  <options>${parvi.generate},lock=${basedir}/src/main/protobuf</options>
                </plugin>
              </plugins>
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
    <profile>
      <!-- Projects without code, such as this one, have no classes to list and no jar. -->
      <id>parvi-code</id>
      <activation>
        <file><exists>${basedir}/src/main</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>3.2.0</version>
            <executions>
              <execution>
                <!-- Lists entities and consumers in META-INF/services, and consumers in the lock files. Follows the compilers. -->
                <id>parvi-classes</id>
                <phase>compile</phase>
                <goals><goal>run</goal></goals>
                <configuration>
                  <target>
                    <java classname="dev.parvi.protobuf.classes.ClassesCommand" fork="true" errorproperty="mistakes" resultproperty="code">
                      <classpath refid="maven.plugin.classpath"/>
                      <classpath refid="maven.compile.classpath"/>
                      <arg value="--to=${project.build.outputDirectory}"/>
                      <arg value="--lock=${basedir}/src/main/protobuf"/>
                      <arg value="--check=${parvi.check-classes}"/>
                      <arg value="${project.build.outputDirectory}"/>
                    </java>
                    <fail message="${line.separator}${mistakes}">
                      <condition><not><equals arg1="${code}" arg2="0"/></not></condition>
                    </fail>
                  </target>
                </configuration>
              </execution>
            </executions>
            <dependencies>
              <dependency><groupId>dev.parvi</groupId><artifactId>parvi-protobuf</artifactId><version>${parvi.version}</version></dependency>
              <dependency><groupId>org.ow2.asm</groupId><artifactId>asm-tree</artifactId><version>9.11.1</version></dependency>
            </dependencies>
          </plugin>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <!-- Otherwise a node would find the earlier version of a library too. -->
                <id>parvi-old-libraries</id>
                <phase>prepare-package</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets combine.self="override">
                    <fileset><directory>${project.build.directory}/lib</directory></fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <version>3.11.0</version>
            <executions>
              <execution>
                <!-- Nodes load the jars in lib beside the jar of the project. -->
                <id>parvi-libraries</id>
                <phase>package</phase>
                <goals><goal>copy-dependencies</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/lib</outputDirectory>
                  <includeScope>runtime</includeScope>
                  <prependGroupId>true</prependGroupId>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Kotlin's compiler keeps the classes of deleted sources. A renamed consumer would run under both names. -->
      <id>parvi-kotlin</id>
      <activation>
        <file><exists>${basedir}/src/main/kotlin</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <id>parvi-old-classes</id>
                <phase>process-resources</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets combine.self="override">
                    <fileset>
                      <directory>${project.build.outputDirectory}</directory>
                      <includes><include>**/*.class</include></includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
