// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.config.FileProblem;
import dev.muster.host.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Runs checks in parallel. A check that fails or times out becomes a finding. Stateless. */
final class DoctorCheckRunner {
    private DoctorCheckRunner() {}

    /** Runs all checks for at most this time. Returns the findings that matter most first. */
    static List<Finding> run(List<DoctorCheck.Named> checks, Duration limit) {
        // Uses daemon threads, so that a check that hangs on a disk does not prevent the JVM from exiting.
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("muster-doctor"));
        try {
            List<Callable<List<Finding>>> tasks = checks.stream()
                    .<Callable<List<Finding>>>map(each -> each.check()::run)
                    .toList();
            List<Future<List<Finding>>> results = threads.invokeAll(tasks, limit.toMillis(), TimeUnit.MILLISECONDS);
            List<Finding> findings = new ArrayList<>();
            for (int i = 0; i < checks.size(); i++) {
                findings.addAll(result(checks.get(i).subject(), results.get(i), limit));
            }
            findings.sort(Comparator.comparing(Finding::severity));
            return List.copyOf(findings);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of(Finding.warning("doctor", "the examination was interrupted", "run it again"));
        } finally {
            threads.shutdownNow();
        }
    }

    private static List<Finding> result(String subject, Future<List<Finding>> result, Duration limit)
            throws InterruptedException {
        try {
            return result.get();
        } catch (CancellationException e) {
            return List.of(Finding.warning(
                    subject,
                    "the check of '" + subject + "' had no result after " + limit.toSeconds() + " s",
                    "look for a disk, a name server or a network that does not answer"));
        } catch (ExecutionException e) {
            return List.of(Finding.warning(
                    subject,
                    "the check of '" + subject + "' failed: " + reason(e),
                    "run this as root, or correct what the message names"));
        }
    }

    private static String reason(ExecutionException failure) {
        return failure.getCause() instanceof IOException problem
                ? FileProblem.text(problem)
                : String.valueOf(failure.getCause());
    }
}
