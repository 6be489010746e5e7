package dev.parvi.runtime.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.protobuf.ProtoBuild;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("packaging")
class JavaBuildIT {
    @TempDir
    Path project;

    @Test
    void the_generated_entity_of_a_process_is_listed() throws Exception {
        var generated = Files.createDirectories(project.resolve("target/generated-sources"));
        Files.writeString(generated.resolve("order.proto"), """
                syntax = "proto3";
                package shop;
                import "parvi/v1/options.proto";
                option java_package = "shop";
                option java_multiple_files = true;
                service Order { option (parvi.v1.process) = {keep: "1d"}; rpc Run(Note) returns (Note); }
                message Note {}
                """);
        ProtoBuild.generate(generated, "order.proto");
        Files.createDirectories(project.resolve(ProjectFiles.JAVA));
        Files.writeString(project.resolve(ProjectFiles.JAVA).resolve("Order.java"), """
                package shop;
                public class Order extends OrderProcess {
                    protected Note run(Note note, dev.parvi.process.ProcessContext process) { return note; }
                }
                """);

        var libraries = Stream.of(System.getProperty("java.class.path", "").split(File.pathSeparator, -1))
                .map(Path::of)
                .toList();
        var settings = new CompilerSettings(List.of("-g"), true, false);
        var built = new BuildTool.Output(settings, List.of(generated), libraries, List.of(), List.of());
        var java = new JavaBuild(project, project.resolve("target/dev"));

        java.compileGenerated(built);
        var classPath = java.compile(built);

        var services = classPath.get(0).resolve("META-INF/services");
        assertThat(services.resolve("dev.parvi.entity.EventConsumer")).hasContent("shop.Order");
        assertThat(services.resolve("dev.parvi.entity.Entity")).hasContent("shop.OrderEntity");
        assertThat(classPath.get(0).resolve("shop/Order.class"))
                .content(StandardCharsets.ISO_8859_1)
                .contains("LocalVariableTable");
    }
}
