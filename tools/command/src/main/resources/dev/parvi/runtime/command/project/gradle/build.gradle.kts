plugins {
    java
@kotlin-plugin@    id("com.google.protobuf") version "0.10.1"
}

group = "@package@"
version = "1.0-SNAPSHOT"

val parviVersion = "@version@"
val parviTools = "dev.parvi:parvi-protobuf:$parviVersion:all@jar"

repositories {
    // The installation of Parvi puts its artifacts there.
    mavenLocal { content { includeGroup("dev.parvi") } }
    mavenCentral()
}

dependencies {
    implementation(platform("dev.parvi:parvi-bom:$parviVersion"))
    implementation("dev.parvi:parvi-entity")
    testImplementation("dev.parvi:parvi-testkit")
    testImplementation("org.junit.jupiter:junit-jupiter:5.14.4")
    testRuntimeOnly("org.junit.platform:junit-platform-launcher")
}

tasks.withType<JavaCompile>().configureEach { options.release = 25 }
@kotlin-target@tasks.test {
    useJUnitPlatform()
    // Prints why a test has failed.
    testLogging.exceptionFormat = org.gradle.api.tasks.testing.logging.TestExceptionFormat.FULL
}

// Generates the messages, and the base classes of entities and consumers.
val protos = file("src/main/protobuf")
val locks = fileTree(protos) { include("**/*.lock") }
sourceSets.main { proto.srcDir(protos) }
protobuf {
    protoc { artifact = "com.google.protobuf:protoc:@protobuf@" }
    plugins { create("parvi") { artifact = parviTools } }
    generateProtoTasks.ofSourceSet("main").configureEach {
        inputs.files(locks)
        plugins { create("parvi") { option("entity,consumer,lock=$protos") } }
    }
}

// Lists entities and consumers for the node, and fails if it could not load one.
val parviClasses = tasks.register<JavaExec>("parviClasses") {
    val classes = sourceSets.main.get().output.classesDirs
    val lists = layout.buildDirectory.dir("parvi").get().asFile
    inputs.files(classes, locks)
    outputs.dir(lists)
    classpath(configurations.detachedConfiguration(project.dependencies.create(parviTools)), configurations.compileClasspath)
    mainClass = "dev.parvi.protobuf.classes.ClassesCommand"
    args("--to=$lists", "--lock=$protos", "--check=${findProperty("parvi.check-classes") ?: true}")
    args(classes.files)
}
sourceSets.main { output.dir(parviClasses) }

// Nodes load the jars in lib beside the jar of the project: parvi run --entities build/libs
val parviLibraries = tasks.register<Sync>("parviLibraries") {
    from(configurations.runtimeClasspath)
    into(base.libsDirectory.dir("lib"))
    // Libraries of different groups may have the same name.
    val groups = configurations.runtimeClasspath.flatMap { it.incoming.artifacts.resolvedArtifacts }.map { all ->
        all.associate { it.file to (it.id.componentIdentifier as? ModuleComponentIdentifier)?.group }
    }
    eachFile { name = listOfNotNull(groups.get()[file], name).joinToString(".") }
}
tasks.assemble { dependsOn(parviLibraries) }
tasks.jar {
    // Without the version, so that the jar replaces that of an earlier version.
    archiveVersion = ""
    // Nodes report them in /status and in traces.
    manifest.attributes("Implementation-Title" to project.name, "Implementation-Version" to project.version)
}
