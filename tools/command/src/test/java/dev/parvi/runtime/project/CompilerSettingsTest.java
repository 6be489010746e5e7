package dev.parvi.runtime.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompilerSettingsTest {
    @TempDir
    private Path folder = Path.of("");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <maven.compiler.release>21</maven.compiler.release> | <parameters>true</parameters> | --release 21 -parameters -g
            <maven.compiler.release>21</maven.compiler.release> | <release> 25 </release>       | --release 25 -g
            <maven.compiler.source>17</maven.compiler.source>   | <debug>false</debug>          | --source 17
            <maven.compiler.testRelease>25</maven.compiler.testRelease> | <debuglevel>lines</debuglevel> | -g:lines
            """)
    void the_plugin_precedes_the_properties(String properties, String configuration, String options)
            throws IOException {
        assertThat(read(properties, configuration))
                .isEqualTo(new CompilerSettings(List.of(options.split(" ")), true, false));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <maven.compiler.proc>none</maven.compiler.proc> | ''
            <project.build.sourceEncoding>ISO-8859-1</project.build.sourceEncoding> | ''
            '' | <excludes><exclude>Draft.java</exclude></excludes>
            '' | <compilerArgs><arg>-Aparvi.services</arg><arg>-Werror</arg></compilerArgs>
            '' | <annotationProcessorPaths><path><groupId>org.mapstruct</groupId></path></annotationProcessorPaths>
            """)
    void other_settings_are_left_to_maven(String properties, String configuration) throws IOException {
        assertThat(read(properties, configuration).needsTool()).isTrue();
    }

    @Test
    void the_check_of_classes_can_be_switched_off() throws IOException {
        assertThat(read("<parvi.check-classes>false</parvi.check-classes>", "").checksClasses())
                .isFalse();
    }

    private CompilerSettings read(String properties, String configuration) throws IOException {
        return CompilerSettings.of(
                Pom.projects(Files.writeString(folder.resolve("pom.xml"), """
                <project xmlns="http://maven.apache.org/POM/4.0.0"><properties>%s</properties><build><plugins>
                  <plugin><artifactId>other</artifactId><configuration><release>8</release></configuration></plugin>
                  <plugin><artifactId>maven-compiler-plugin</artifactId><executions>
                    <execution><id>default-compile</id><configuration>%s</configuration></execution>
                    <execution><id>default-testCompile</id><configuration><release>11</release></configuration></execution>
                  </executions></plugin>
                </plugins></build></project>
                """.formatted(properties, configuration)))
                        .getFirst());
    }
}
