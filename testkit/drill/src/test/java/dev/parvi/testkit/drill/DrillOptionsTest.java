package dev.parvi.testkit.drill;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.parvi.runtime.config.StartFailure;
import dev.parvi.testkit.cluster.TestStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class DrillOptionsTest {
    @TempDir
    Path folder;

    @Test
    void the_default_drill_runs_three_nodes_for_five_minutes() {
        var plan = plan("--type", "gadget");
        assertThat(plan.duration()).isEqualTo(Duration.ofMinutes(5));
        assertThat(plan.nodes()).isEqualTo(3);
        assertThat(plan.clients()).isEqualTo(8);
        assertThat(plan.ids()).isEqualTo(40);
        assertThat(plan.idPrefix()).isEmpty();
        assertThat(plan.arguments()).isEmpty();
        assertThat(plan.command()).isEqualTo("parvi drill --seed " + plan.seed() + " --type gadget");
    }

    @Test
    void all_options_are_applied() {
        var plan = plan(
                "--seed",
                "42",
                "--seconds",
                "90",
                "--nodes",
                "5",
                "--clients",
                "2",
                "--rate",
                "10",
                "--ids",
                "7",
                "--type",
                "gadget",
                "--only",
                "freeze",
                "--send",
                "book {\"nights\": 1}",
                "--store",
                "sqlite:elsewhere.db",
                "--set",
                "parvi.sharding.shards=7");
        assertThat(plan.seed()).isEqualTo(42);
        assertThat(plan.duration()).isEqualTo(Duration.ofSeconds(90));
        assertThat(plan.nodes()).isEqualTo(5);
        assertThat(plan.clients()).isEqualTo(2);
        assertThat(plan.interval()).isEqualTo(Duration.ofMillis(200));
        assertThat(plan.ids()).isEqualTo(7);
        assertThat(plan.only()).containsExactly(FaultKind.FREEZE);
        assertThat(plan.config().getString("parvi.persistence.store")).isEqualTo("sqlite:elsewhere.db");
        assertThat(plan.arguments())
                .containsExactly(
                        "--set",
                        "parvi.sharding.shards=7",
                        "--store",
                        "sqlite:elsewhere.db",
                        "--set",
                        "parvi.node.cluster=drill");
        assertThat(plan.command())
                .endsWith("--send 'book {\"nights\": 1}' --store sqlite:elsewhere.db --set parvi.sharding.shards=7");
        assertThat(plan.idPrefix()).startsWith("drill-");
    }

    @Test
    @Tag("unit")
    void a_server_of_the_drill_needs_no_id_prefix() {
        var plan = plan("--type", "gadget", "--store", "cassandra");
        assertThat(plan.server()).isEqualTo(TestStore.CASSANDRA);
        assertThat(plan.store()).isEqualTo("cassandra, started by the drill");
        assertThat(plan.idPrefix()).isEmpty();
        assertThat(plan.arguments()).isEmpty();
        assertThat(plan("--type", "gadget").server()).isNull();
        assertThat(plan("--type", "gadget", "--store", "postgres://parvi@127.0.0.1/parvi")
                        .server())
                .isNull();
    }

    @Test
    void the_report_does_not_get_the_password_of_the_store() {
        var plan = plan("--type", "gadget", "--store", "postgres://ann:two hush@db/shop");

        assertThat(plan.store()).isEqualTo("postgres://db/shop");
        assertThat(plan.command()).doesNotContain("hush");
    }

    @Test
    void a_warning_about_a_setting_does_not_prevent_a_drill() throws IOException {
        try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve("gadget.jar")))) {
            jar.putNextEntry(new JarEntry("META-INF/services/dev.parvi.entity.Entity"));
            jar.write(Gadget.class.getName().getBytes(UTF_8));
        }

        try (var code = options("--entities", folder.toString(), "--set", "shop.unread=1")
                .code()) {
            assertThat(code.entities()).hasAtLeastOneElementOfType(Gadget.class);
        }
    }

    @Test
    void a_missing_postgres_is_reported_before_the_start() {
        System.setProperty("parvi.postgres.lib", folder.toString());
        try {
            assertThatThrownBy(() -> plan("--type", "gadget", "--store", "postgres"))
                    .isInstanceOf(StartFailure.class)
                    .hasMessage("Missing for --store postgres: PostgreSQL's server programs below " + folder
                            + "; Debian: apt install postgresql.");
        } finally {
            System.clearProperty("parvi.postgres.lib");
        }
    }

    @Test
    void the_report_is_named_after_the_seed_by_default() {
        assertThat(options("--seed", "7").report()).isEqualTo(Path.of("drill-7.html"));
        var wanted = folder.resolve("mine.html");
        assertThat(options("--report", wanted.toString()).report()).isEqualTo(wanted);
    }

    @Test
    void errors_are_reported_in_one_sentence_before_the_start() throws Exception {
        refuses("--nodes must be between 1 and 9, but is 10.", () -> plan("--nodes", "10"));
        refuses("--clients must be between 1 and 200, but is 0.", () -> plan("--clients", "0"));
        refuses("--ids must be between 1 and 10000, but is 0.", () -> plan("--ids", "0"));
        refuses("A drill takes from 10 seconds to 24 hours.", () -> plan("--type", "gadget", "--seconds", "9"));
        refuses("A drill takes from 10 seconds to 24 hours.", () -> plan("--type", "gadget", "--minutes", "1441"));
        refuses(
                "--minutes and --seconds exclude each other.",
                () -> plan("--type", "gadget", "--minutes", "1", "--seconds", "60"));
        refuses(
                "--store memory: is lost when its node ends; a drill needs a store that survives.",
                () -> plan("--store", "memory:"));
        refuses("There is no entity type \"account\"; there is gadget.", () -> plan());
        refuses(
                "--only earthquake is unknown; parvi drill --list shows all kinds of faults.",
                () -> plan("--type", "gadget", "--only", "earthquake"));
        refuses(
                "--only bridge needs more than 2 nodes.",
                () -> plan("--type", "gadget", "--nodes", "2", "--only", "bridge"));
        var nowhere = folder.resolve("nowhere");
        refuses(
                "--report " + nowhere.resolve("r.html") + ": there is no folder " + nowhere + ".",
                () -> options("--report", nowhere.resolve("r.html").toString()).report());
        Files.createDirectory(nowhere);
        refuses(
                "--report " + nowhere + " is a folder, not a file.",
                () -> options("--report", nowhere.toString()).report());
    }

    private static void refuses(String sentence, Runnable action) {
        assertThatThrownBy(action::run)
                .isInstanceOfSatisfying(
                        StartFailure.class,
                        failure -> assertThat(failure.exit()).isEqualTo(StartFailure.Exit.USAGE))
                .hasMessage(sentence);
    }

    private Plan plan(String... arguments) {
        return options(arguments).toPlan(List.of(new Gadget()), folder, List.of(arguments));
    }

    private static DrillOptions options(String... arguments) {
        var options = new DrillOptions();
        new CommandLine(new Bare(options)).parseArgs(arguments);
        return options;
    }

    /** A command with only these options. */
    @CommandLine.Command
    private record Bare(@CommandLine.Mixin DrillOptions options) {}
}
