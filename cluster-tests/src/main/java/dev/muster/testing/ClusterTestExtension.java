// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.support.Seeds;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the cluster of a {@link ClusterTest} and verifies it after each test. A test reuses the running cluster if its
 * configuration is equal and no test has failed on it or restored it. A cluster of processes ends with its class,
 * because other JVMs wait for its {@link ProcessLock}. The last embedded cluster ends with the JVM.
 * Supports one test at a time.
 */
final class ClusterTestExtension implements AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTestExtension.class);
    private static final AtomicInteger CLUSTERS = new AtomicInteger();
    private static final ExtensionContext.Namespace USED =
            ExtensionContext.Namespace.create(ClusterTestExtension.class);

    /** The running cluster and its configuration. */
    private record Running(TestCluster cluster, ClusterTest configuration) {}

    private static @Nullable Running running;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    /** Starts the cluster only now, so that a {@code BeforeEach} method can skip the test without one. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context.getStore(USED)
                .getOrComputeIfAbsent(Running.class, key -> begin(context), Running.class)
                .cluster();
    }

    private static Running begin(ExtensionContext context) {
        Class<?> type = context.getRequiredTestClass();
        Method method = context.getRequiredTestMethod();
        Running used = clusterWith(Objects.requireNonNullElse(
                method.getAnnotation(ClusterTest.class), type.getAnnotation(ClusterTest.class)));
        String test = type.getSimpleName() + "." + method.getName();
        LOG.info("{}", test);
        used.cluster().nodes().forEach(node -> node.mark(test));
        return used;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Running used = context.getStore(USED).remove(Running.class, Running.class);
        if (used == null) {
            return;
        }
        if (context.getExecutionException()
                .filter(thrown -> !(thrown instanceof TestAbortedException))
                .isPresent()) {
            discard(used.cluster());
            return;
        }
        try {
            used.cluster().verify();
        } catch (Throwable e) {
            discard(used.cluster());
            throw e;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Running used = running;
        if (used != null && !used.cluster().isEmbedded()) {
            running = null;
            used.cluster().close();
        }
    }

    private static void discard(TestCluster used) {
        LOG.warn("logs and data of the failed test are kept in {}", used.folder());
        running = null;
        used.keepFiles();
        used.close();
        for (TestNode node : used.nodes()) {
            node.deadlock().ifPresent(threads -> LOG.warn("{}: {}", node, threads));
        }
    }

    private static Running clusterWith(ClusterTest configuration) {
        Running now = running;
        if (now != null
                && now.configuration().equals(configuration)
                && !now.cluster().wasRestored()) {
            return now;
        }
        if (now != null) {
            running = null;
            now.cluster().close();
        }
        Running started = new Running(start(configuration), configuration);
        running = started;
        return started;
    }

    private static TestCluster start(ClusterTest configuration) {
        TestCluster.Builder builder = TestCluster.named("cluster-" + CLUSTERS.incrementAndGet())
                .nodes(configuration.nodes())
                .embedded(configuration.embedded())
                .tls(
                        switch (configuration.tls()) {
                            case OFF -> false;
                            case REQUIRED -> true;
                            case RANDOM -> Seeds.of(ClusterTest.SEED_PROPERTY) % 2 != 0;
                        })
                .badNetwork(configuration.badNetwork())
                .badClocks(configuration.badClocks())
                .badDisks(configuration.badDisks());
        if (configuration.badDisks()) {
            // The runs with all faults also exhaust the memory and the files of nodes.
            builder.release(Release.current().withoutCoverage());
        }
        Arrays.stream(configuration.settings()).forEach(builder::setting);
        return builder.start();
    }
}
