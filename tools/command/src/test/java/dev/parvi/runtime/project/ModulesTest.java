package dev.parvi.runtime.project;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ModulesTest {
    private static final String ENTITY = "import dev.parvi.entity.Effect;";

    @TempDir
    private Path root = Path.of("");

    @Test
    void the_reactor_is_that_of_the_outermost_aggregator_even_if_its_pom_is_broken() throws IOException {
        write("pom.xml", "<project><module>apps</module><module> words/pom.xml </module><unclosed");
        write("apps/pom.xml", "<module>shop</module>");
        write("apps/shop/pom.xml", "<relativePath>../../parent</relativePath>");
        write("parent/pom.xml", "");
        write("words/pom.xml", "");

        var reactor = reactorOf("apps/shop");

        assertThat(reactor.folder()).isEqualTo(root);
        assertThat(reactor.buildFiles()).contains(root.resolve("words/pom.xml"), root.resolve("parent/pom.xml"));
    }

    @Test
    void a_parent_beside_the_module_can_be_the_aggregator() throws IOException {
        write("parent/pom.xml", "<module>../shop</module>");
        write("shop/pom.xml", "<relativePath>../parent/pom.xml</relativePath>");
        assertThat(reactorOf("shop").folder()).isEqualTo(root.resolve("parent"));
    }

    @Test
    void a_project_that_no_aggregator_lists_is_built_alone() throws IOException {
        write("pom.xml", "<module>words</module><!-- <module>shop</module> -->");
        write("words/pom.xml", "");
        write("shop/pom.xml", "");
        assertThat(reactorOf("shop").moduleFolders()).containsExactly(root.resolve("shop"));
    }

    @Test
    void at_the_root_the_only_module_with_parvi_code_is_served() throws IOException {
        write("settings.gradle.kts", "");
        write("apps/shop/src/main/kotlin/Item.kt", ENTITY);
        write("client/src/main/java/Client.java", "import dev.parvi.client.Calls;");
        assertThat(ServedModule.in(root)).isEqualTo(root.resolve("apps/shop"));
    }

    @Test
    void several_modules_with_parvi_code_are_named_in_the_refusal() throws IOException {
        write("pom.xml", "<module>shop</module><module>bank</module>");
        for (var module : new String[] {"shop", "bank"}) {
            write(module + "/pom.xml", "");
            write(module + "/src/main/java/Item.java", ENTITY);
        }
        assertThatThrownBy(() -> ServedModule.in(root)).hasMessageContaining("have Parvi code: bank, shop.");
        assertThat(ServedModule.in(root.resolve("bank"))).isEqualTo(root.resolve("bank"));
    }

    private MavenReactor reactorOf(String module) throws IOException {
        return MavenReactor.around(root.resolve(module), root.resolve(module));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).resolveSibling(""));
        Files.writeString(root.resolve(file), text);
    }
}
