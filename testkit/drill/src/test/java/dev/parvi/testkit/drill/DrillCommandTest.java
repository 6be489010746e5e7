package dev.parvi.testkit.drill;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.parvi.runtime.config.StartFailure;
import java.io.File;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("unit")
class DrillCommandTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void the_command_fails_if_its_output_is_lost() throws Exception {
        var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        var builder = new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", DrillCommand.class.getName(), "--list")
                .redirectOutput(new File("/dev/full"));
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));

        var process = builder.start();

        assertThat(process.getErrorStream()).asString(UTF_8).contains("Standard output could not be written");
        assertThat(process.waitFor()).isEqualTo(StartFailure.Exit.MACHINE.code());
    }
}
