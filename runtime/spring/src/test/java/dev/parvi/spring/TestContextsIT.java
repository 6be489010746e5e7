package dev.parvi.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.parvi.entity.EventContext;
import dev.parvi.samples.bank.Account;
import dev.parvi.samples.bank.AccountClient;
import dev.parvi.samples.bank.AccountConsumer;
import dev.parvi.samples.bank.DepositRequest;
import dev.parvi.samples.bank.Deposited;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.PropertySource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.DynamicPropertyRegistrar;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.util.ReflectionTestUtils;

/** Loads the contexts of test classes with Spring's test framework, in a project that has a main configuration. */
final class TestContextsIT {
    private static final String DATA = "parvi.node.data";
    private static final String STORE = "parvi.persistence.store";
    private static final String MAIN = "target/classes/application.properties";

    private final ClassLoader original = Thread.currentThread().getContextClassLoader();
    private final List<TestContext> loaded = new ArrayList<>();
    private final List<TestIsolation> isolations = new ArrayList<>();

    @TempDir
    Path project;

    @BeforeEach
    void useProject() throws IOException {
        var roots = new ArrayList<URL>();
        for (var root : List.of("target/test-classes", "build/resources/test", "out/test/resources", "target/classes"))
            roots.add(Files.createDirectories(project.resolve(root)).toUri().toURL());
        Thread.currentThread().setContextClassLoader(new URLClassLoader(roots.toArray(URL[]::new), original));
    }

    @AfterEach
    void closeContexts() {
        loaded.forEach(test -> test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE));
        isolations.forEach(TestIsolation::close);
        Thread.currentThread().setContextClassLoader(original);
    }

    @Test
    void two_contexts_share_no_events_and_leave_no_data() throws IOException {
        var port = freePort();
        var own = project.resolve("own");
        write(MAIN, DATA + "=" + own + "/data", "parvi.backup.to=" + own + "/backup", "parvi.http.port=" + port);
        var first = load(WithNode.class);
        assertThat(load(WithSameNode.class)).isSameAs(first);
        var second = load(WithNodeInChild.class);

        var deposit = DepositRequest.newBuilder().setAmount(1).build();
        for (var n = 0; n < 20; n++)
            second.getBean(AccountClient.class).blocking().deposit("a" + n, deposit);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> mailed(first).size() + mailed(second).size() == 20);

        assertThat(mailed(first)).isEmpty();
        assertThat(first.getBean(NodeLifecycle.class)
                        .node()
                        .orElseThrow()
                        .httpUrl()
                        .orElseThrow())
                .hasPort(port);
        assertThat(own).doesNotExist();
        var isolation = ReflectionTestUtils.getField(second.getBean(NodeLifecycle.class), "isolation");
        var folder = (Path) ReflectionTestUtils.getField(isolation, "temporary");
        assertThat(folder.resolve("parvi.db")).exists();
        closeContexts();
        assertThat(folder).doesNotExist();
    }

    @Test
    void the_store_and_cluster_of_the_main_configuration_are_left_alone() throws IOException {
        write(
                MAIN,
                DATA + "=${user.home}/shop",
                "parvi.node.formation.contactPoints[0]=shop-1:9080",
                "parvi.node.name=shop",
                "spring.profiles.active=dev");
        write("target/classes/application-dev.properties", STORE + "=${shop.store:postgres://db/shop}");
        write("target/classes/more.properties", "parvi.node.cluster=shop");

        var settings = settingsOf(WithMoreFiles.class);
        assertThat(settings)
                .containsEntry(STORE, "memory:")
                .containsEntry("parvi.node.name", "shop")
                .doesNotContainKeys("parvi.node.cluster", "parvi.node.formation.contact-points");
        assertThat(settings.get(DATA)).asString().contains("parvi-test-");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Inline.class,
                Argument.class,
                InFile.class,
                Dynamic.class,
                ByBean.class,
                ByPlaceholder.class,
                ByProfile.class,
                BySection.class,
                ByImport.class
            })
    void a_test_keeps_the_folder_that_it_names(Class<?> test) throws IOException {
        write(
                MAIN,
                DATA + "=${shop.folder:main}",
                "parvi.backup.to=backup",
                "#---",
                "spring.config.activate.on-profile=section",
                DATA + "=named");
        write("target/classes/application-it.properties", DATA + "=named");
        write("target/classes/more.properties", DATA + "=named");
        assertThat(settingsOf(test)).containsEntry(DATA, "named").doesNotContainKey("parvi.backup.to");
    }

    @ParameterizedTest
    @ValueSource(strings = {"target/test-classes", "build/resources/test/config", "out/test/resources"})
    void a_store_in_the_resources_of_tests_keeps_the_folder_with_its_cluster_name(String root) throws IOException {
        write(root + "/application.properties", STORE + "=sqlite:named.db");
        assertThat(settingsOf(WithoutNode.class))
                .containsEntry(STORE, "sqlite:named.db")
                .doesNotContainKey(DATA);
    }

    @Test
    void a_store_in_memory_still_gets_a_folder_of_its_own() throws IOException {
        write("target/test-classes/application.properties", STORE + "=memory:");
        assertThat(settingsOf(WithoutNode.class).get(DATA)).asString().contains("parvi-test-");
    }

    @Test
    void contexts_that_name_the_same_folder_get_a_warning() {
        load(Inline.class);
        load(Dynamic.class);
        try (var log = new CapturedWarnings(TestIsolation.class)) {
            settingsOf(Inline.class);
            settingsOf(Dynamic.class);
            assertThat(log.lines()).singleElement().asString().contains("Another test context", "named");
        }
    }

    private ApplicationContext load(Class<?> test) {
        var context = new TestContextManager(test).getTestContext();
        loaded.add(context);
        return context.getApplicationContext();
    }

    /** Returns what a node would get, because each start takes seconds. */
    private Map<String, Object> settingsOf(Class<?> test) {
        var context = load(test);
        var isolation = new TestIsolation(context);
        isolations.add(isolation);
        return isolation.apply(EnvironmentSettings.of(context.getEnvironment()).values());
    }

    private void write(String name, String... lines) throws IOException {
        var file = project.resolve(name);
        Files.createDirectories(file.resolve("..").normalize());
        Files.write(file, List.of(lines));
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static Set<String> mailed(ApplicationContext context) {
        return context.getBean(Receipts.class).mailed;
    }

    static class Receipts extends AccountConsumer {
        final Set<String> mailed = ConcurrentHashMap.newKeySet();

        @Override
        protected void deposited(Deposited event, EventContext context) {
            mailed.add(context.id());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class NoBeans {}

    @Import({Account.class, Receipts.class, ParviAutoConfiguration.class})
    static class NodeBeans {}

    @PropertySource("classpath:more.properties")
    static class MoreFiles {}

    static class FolderBean {
        @Bean
        DynamicPropertyRegistrar folder() {
            return registry -> registry.add(DATA, () -> "named");
        }
    }

    @SpringBootTest(classes = NodeBeans.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
    static class WithNode {}

    @SpringBootTest(classes = NodeBeans.class, webEnvironment = SpringBootTest.WebEnvironment.NONE)
    static class WithSameNode {}

    @SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
    @ContextHierarchy({@ContextConfiguration(classes = NoBeans.class), @ContextConfiguration(classes = NodeBeans.class)
    })
    static class WithNodeInChild {}

    @SpringBootTest(classes = NoBeans.class)
    static class WithoutNode {}

    @Import(MoreFiles.class)
    static class WithMoreFiles extends WithoutNode {}

    @SpringBootTest(classes = NoBeans.class, properties = DATA + "=named")
    static class Inline {}

    @SpringBootTest(classes = NoBeans.class, args = "--" + DATA + "=named")
    static class Argument {}

    @TestPropertySource("classpath:more.properties")
    static class InFile extends WithoutNode {}

    static class Dynamic extends WithoutNode {
        @DynamicPropertySource
        static void folder(DynamicPropertyRegistry registry) {
            registry.add(DATA, () -> "named");
        }
    }

    @Import(FolderBean.class)
    static class ByBean extends WithoutNode {}

    @TestPropertySource(properties = "shop.folder=named")
    static class ByPlaceholder extends WithoutNode {}

    @ActiveProfiles("it")
    static class ByProfile extends WithoutNode {}

    @ActiveProfiles("section")
    static class BySection extends WithoutNode {}

    @TestPropertySource(properties = "spring.config.import=classpath:more.properties")
    static class ByImport extends WithoutNode {}
}
