// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the tests of a class on a live cluster. A test method can take the cluster as a parameter of type {@link
 * TestCluster}. The default timeout of a test is 180 s. After each test, the extension heals the cluster and {@linkplain
 * TestCluster#verify verifies} it. After a failed test, it keeps the files of the cluster, and the next test gets a new
 * cluster. Classes with equal values of this annotation share a cluster of embedded nodes. A cluster of processes ends with
 * its class. On a method, the annotation replaces that of the class.
 *
 * <pre>{@code
 * @ClusterTest(settings = "snapshot.entries=200")
 * final class KilledLeaderTest {
 *     @Test
 *     void killedLeaderIsReplacedAndNoRegistrationIsLost(TestCluster cluster) {
 *         Workload writers = cluster.startWriters(4).awaitMore(100);
 *         cluster.awaitLeader().kill();
 *         writers.awaitMore(100);
 *     }
 * }
 * }</pre>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ClusterTestExtension.class)
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
public @interface ClusterTest {
    /** The system property that repeats a random run of a cluster test. */
    String SEED_PROPERTY = "chaos.seed";

    /** The number of nodes. */
    int nodes() default TestCluster.DEFAULT_NODES;

    /**
     * Whether the nodes run in the JVM of the test, see {@link TestCluster.Builder#embedded}. Choose this unless the test
     * is about durability, or needs a signal, a process id or a partition.
     */
    boolean embedded() default false;

    /** Whether the nodes require TLS and only the clients of the {@link TestCluster} have access. */
    Tls tls() default Tls.OFF;

    /** Whether the nodes communicate through a {@link Network} that can inject faults. */
    boolean badNetwork() default false;

    /** Whether each node has a {@link WallClock} that a test can shift. */
    boolean badClocks() default false;

    /** Whether each node has a {@link FaultyDisk} that can inject faults. */
    boolean badDisks() default false;

    /** Settings of all nodes, each {@code key=value} with the keys of the server configuration. */
    String[] settings() default {};

    /** Values of {@link #tls}. */
    enum Tls {
        /** All connections use plaintext. */
        OFF,
        /** The nodes require TLS. */
        REQUIRED,
        /** The nodes require TLS if the seed is odd, see {@link dev.muster.support.Seeds}. */
        RANDOM
    }
}
