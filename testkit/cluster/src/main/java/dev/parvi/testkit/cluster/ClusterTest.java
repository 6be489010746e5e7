package dev.parvi.testkit.cluster;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Starts a new cluster for each test that has a parameter of type {@link TestCluster}: real nodes on free ports with a shared store. Each
 * node runs in its own JVM with the class path of the test, or in the JVM of the test if {@link #inOneJvm} is set. The nodes are ready when
 * the test begins and stop when it ends. If the test fails, their merged logs are added to the failure, and the folder with their data and
 * logs is kept.
 *
 * <p>The annotation applies to all tests of a class, or to a single test.
 *
 * <p>A test fails if the start of its nodes stalls for three minutes. On a busy machine, nodes may also remove each other for being slow, so give
 * them more time in {@link #settings}. Without JUnit, call {@code TestCluster.start(folder, 3, List.of())}.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ClusterExtension.class)
public @interface ClusterTest {
    /** The number of nodes, 1 to {@value TestCluster#NODES_MAX}. They are named {@code A}, {@code B}, {@code C} and so on. */
    int nodes() default 3;

    /** Whether clients must sign in, so that access rules apply. The nodes accept the {@linkplain Caller#token tokens of callers}. */
    boolean signIn() default false;

    /** The store of the nodes. If PostgreSQL is not installed, tests that use it are skipped. */
    TestStore store() default TestStore.SQLITE;

    /**
     * Whether each cluster gets its own server of the store, which takes longer to start. Required for faults that {@link Fault#stopStore
     * stop} or {@link Fault#freezeStore freeze} the store, because other tests share the default server.
     */
    boolean ownStore() default false;

    /**
     * The requirements of the faults that the test uses. {@link Needs#DISK}, {@link Needs#CLOCK}, {@link Needs#STORE_LINKS} and {@link
     * Needs#LOG_PIPES} must be listed, because nodes start differently for them. If the machine does not meet a requirement, the test is skipped
     * before any node starts.
     */
    Needs[] needs() default {};

    /**
     * Whether the nodes run in the JVM of the test. They start faster, and their network can be cut without root and on any machine. Faults
     * that need processes throw an {@link IllegalStateException}. Cannot be combined with {@link #needs} of such faults.
     *
     * <p>The only faults in this mode are {@code kill}, {@code terminate}, {@code restart}, {@code add}, {@code remove}, {@code partition},
     * {@code cut}, {@code bridge}, {@code ring}, {@code lose}, {@code flap}, {@code heal}, and the faults of the database server, such as
     * {@code stopStore}. A {@link TestDouble} can replace your code.
     *
     * <p>Confirm important results with a JVM for each node, because nodes in one JVM behave differently:
     *
     * <ul>
     *   <li>A killed node may still finish a write that it has begun.
     *   <li>A node that is cut off still accepts connections, so the others remove it only after the time {@code stable-after}.
     *   <li>The nodes share the heap, the clock and static fields. {@code System.exit} in an entity ends the test.
     * </ul>
     */
    boolean inOneJvm() default false;

    /**
     * Additional settings of each node, such as {@code parvi.sharding.passivate-after=5s} or {@code payments.timeout=1s}. See also {@link
     * TestSettings} and {@link TestDouble}.
     */
    String[] settings() default {};
}
