// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.muster.server.replica.Statuses;
import dev.muster.support.PackageRules;
import java.util.regex.Pattern;

@AnalyzeClasses(packages = "dev.muster.server", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
    /** Clocks, timers, threads, random numbers, and a set that is ordered by identity hash codes. */
    private static final Pattern UNREPEATABLE = Pattern.compile(String.join(
            "|",
            "System\\.(nanoTime|currentTimeMillis)\\(",
            "java\\.time\\.\\w+\\.(now|system\\w*)\\(",
            "\\.(orTimeout|completeOnTimeout|delayedExecutor|withDeadlineAfter)\\(",
            "Deadline\\.after\\(long, [\\w.]+\\)",
            "(Thread|ThreadEventLoop|ThreadPoolExecutor)\\.<init>|\\.Executors\\.",
            "Random\\w*\\.(<init>|current|getDefault)|\\.randomUUID\\(|Math\\.random\\(",
            "ConcurrentHashMap\\.newKeySet\\("));

    @ArchTest
    static final ArchRule onlyTheReplicaOverRatisSeesRatis = noClasses()
            .that()
            .resideOutsideOfPackage("dev.muster.server.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule onlyPortsPeerCallsAndTlsUseGrpcAndNetty = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "dev.muster.server.rpc..",
                    "dev.muster.server.http..",
                    "dev.muster.server.peer..",
                    "dev.muster.server.tls..")
            .and()
            .doNotHaveFullyQualifiedName(Statuses.class.getName())
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "io.netty..");

    @ArchTest
    static final ArchRule onlyTheMetricsPackageUsesPrometheus = noClasses()
            .that()
            .resideOutsideOfPackage("dev.muster.server.metrics..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.prometheus..");

    @ArchTest
    static final ArchRule serverDoesNotKnowItsClients = noClasses()
            .should()
            .dependOnClassesThat(resideInAPackage("dev.muster.client..").or(resideInAPackage("dev.muster.cli..")));

    @ArchTest
    static final ArchRule packagesHaveNoCycles = PackageRules.haveNoCycles();

    @ArchTest
    static final ArchRule replicaPortKnowsNothingBehindIt = noClasses()
            .that()
            .resideInAPackage("dev.muster.server.replica..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "dev.muster.server.raft..",
                    "dev.muster.server.rpc..",
                    "dev.muster.server.watch..",
                    "dev.muster.server.lease..",
                    "dev.muster.server.storage..");

    @ArchTest
    static final ArchRule raftWatchAndLeaseDoNotKnowEachOtherNorTheClientPort =
            slices().matching("dev.muster.server.(raft|watch|lease)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule onlyProcessesTalkToTheConsole = noClasses()
            .that()
            .doNotHaveSimpleName("Main")
            .should()
            .accessField(System.class, "out")
            .orShould()
            .accessField(System.class, "err");

    /**
     * The simulation runs these classes on one thread in virtual time. The exceptions are the transport, the calls of the HTTP
     * port, and backups, which block threads of their own.
     */
    @ArchTest
    static final ArchRule timeAndThreadsComeFromThePlatform = noClasses()
            .that()
            .haveNameMatching(
                    "dev\\.muster\\.server\\.(RegistryServices|(rpc|peer|replica|lease|watch|history|explain|membership)\\.).*")
            .and()
            .haveNameNotMatching(
                    ".*\\.(RpcServer|NettyPlatform|CallTracer|LocalCalls|BridgeCallerFactory|BackupsService|PacedSender)\\b.*")
            .should()
            .accessTargetWhere(
                    describe("it depends on real time, threads or chance", ArchitectureTest::isUnrepeatable));

    private static boolean isUnrepeatable(JavaAccess<?> access) {
        return UNREPEATABLE.matcher(access.getTarget().getFullName()).find();
    }

    /** With two CPUs the common pool has one thread, which any other code in the process can block. */
    @ArchTest
    static final ArchRule asynchronousStepsNameTheirExecutor = noClasses()
            .should()
            .accessTargetWhere(describe("it runs in the common pool", ArchitectureTest::usesCommonPool));

    private static boolean usesCommonPool(JavaAccess<?> access) {
        String target = access.getTarget().getFullName();
        return target.matches(".*\\.Complet(ableFuture|ionStage)\\.(\\w+Async|delayedExecutor)\\(.*")
                && !target.endsWith("Executor)");
    }

    @ArchTest
    static final ArchRule packagesAreNullMarked = PackageRules.areNullMarked();
}
