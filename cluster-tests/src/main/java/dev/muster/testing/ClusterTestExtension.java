// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.opentest4j.TestAbortedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the cluster of a {@link ClusterTest} and verifies it after each test. A test reuses the running cluster if its
 * configuration is equal and no test has failed on it. A cluster of processes ends with its class, because other JVMs
 * wait for its {@link ProcessLock}. The last embedded cluster ends with the JVM. Supports one test at a time.
 */
final class ClusterTestExtension implements BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterTestExtension.class);
    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    /** The running cluster and its configuration. */
    private record Running(TestCluster cluster, ClusterTest configuration) {}

    private static @Nullable Running running;

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == TestCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return clusterFor(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        String test = context.getRequiredTestClass().getSimpleName() + "."
                + context.getRequiredTestMethod().getName();
        LOG.info("{}", test);
        clusterFor(context).nodes().forEach(node -> JavaChild.mark(node.log(), test));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Running used = running;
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

    private static TestCluster clusterFor(ExtensionContext context) {
        ClusterTest configuration = context.getRequiredTestClass().getAnnotation(ClusterTest.class);
        Running now = running;
        if (now != null && now.configuration().equals(configuration)) {
            return now.cluster();
        }
        if (now != null) {
            running = null;
            now.cluster().close();
        }
        TestCluster started = start(configuration);
        running = new Running(started, configuration);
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
                            case RANDOM -> Seeds.selectTls();
                        })
                .badNetwork(configuration.badNetwork())
                .badClocks(configuration.badClocks())
                .badDisks(configuration.badDisks());
        Arrays.stream(configuration.settings()).forEach(builder::setting);
        return builder.start();
    }
}
