// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.FileProblem;
import dev.muster.files.DurableFile;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Answer;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code hosts.sh backup}: copies the newest regular backup of some hosts to this machine. It needs no running node. */
record BackupFetch(HostCaller hosts, Terminal terminal, Distribution distribution) {
    /**
     * Matches a host's answer about its newest backup: the file name, which contains the time of the backup, and the
     * size in bytes.
     */
    private static final Pattern OFFER =
            Pattern.compile("(muster-\\d{4}-\\d\\d-\\d\\dT\\d{6}Z(?:\\.after-change)?\\.backup) (\\d{1,15})");

    private record Offer(String host, String name, long bytes) {}

    /** Writes the file {@code place}, or a file with the name of the backup in that directory. Returns the exit code. */
    int run(List<String> targets, Path place, boolean isDryRun) throws IOException, InterruptedException {
        Path directory = Files.isDirectory(place)
                ? place
                : Objects.requireNonNull(place.toAbsolutePath().getParent());
        if (!Files.isDirectory(directory)
                || !Files.isWritable(directory)
                || (Files.exists(place) && !Files.isDirectory(place) && !Files.isRegularFile(place))) {
            throw CommandFailure.refused(place + " (expected: a regular file or a directory that this user can write)");
        }
        HostAnswers answers = hosts.together(targets, new HostQuery.FindBackup());
        answers.problems("its backups are unknown").forEach(terminal::say);
        List<Offer> offers = targets.stream()
                .filter(host -> !answers.of(host).hasFailed())
                .flatMap(host -> answers.of(host).output().stream()
                        .limit(1)
                        .map(OFFER::matcher)
                        .filter(Matcher::matches)
                        .map(offer -> new Offer(host, offer.group(1), Long.parseLong(offer.group(2)))))
                .sorted(Comparator.comparing(Offer::name).reversed())
                .toList();
        boolean isNewest = answers.failed().isEmpty();
        for (Offer offer : offers) {
            Path file = Files.isDirectory(place) ? place.resolve(offer.name()) : place;
            Optional<String> problem = isDryRun ? Optional.empty() : fetch(offer, directory, file);
            if (problem.isEmpty()) {
                terminal.print(
                        (isDryRun ? "copy " : "copied ") + offer.name() + " from " + offer.host() + " to " + file);
                if (!isNewest) {
                    terminal.say("a host that has failed may have a newer backup");
                }
                return isNewest ? 0 : CommandFailure.INCOMPLETE;
            }
            terminal.say(offer.host() + ": " + offer.name() + " is not copied: " + problem.get());
            isNewest = false;
        }
        throw new CommandFailure(
                CommandFailure.FAILED,
                "found no usable backup on " + String.join(" ", targets)
                        + " (expected: the hosts that \"hosts.sh setup\" names for backups)");
    }

    /**
     * Downloads and verifies a backup, and only then replaces {@code file} with it. Only its owner can read the new
     * file. Returns the reason of a failure.
     */
    private Optional<String> fetch(Offer offer, Path directory, Path file) throws IOException, InterruptedException {
        if (offer.bytes() > Files.getFileStore(directory).getUsableSpace()) {
            return Optional.of(directory + " has no room for " + offer.bytes() + " bytes");
        }
        Path draft = Files.createTempFile(directory, ".muster-", ".new");
        draft.toFile().deleteOnExit();
        Optional<String> problem = download(offer, draft);
        if (problem.isEmpty()) {
            problem = verify(draft);
        }
        if (problem.isEmpty()) {
            DurableFile.sync(draft);
            DurableFile.move(draft, file.toAbsolutePath());
        }
        Files.deleteIfExists(draft);
        return problem;
    }

    private Optional<String> download(Offer offer, Path draft) throws IOException {
        CompletableFuture<Optional<String>> problem = new CompletableFuture<>();
        try (OutputStream out = Files.newOutputStream(draft)) {
            var _ = hosts.stream(
                            offer.host(),
                            new HostQuery.ReadBackup(offer.name()),
                            line -> {
                                try {
                                    if (!problem.isDone()) {
                                        out.write(Base64.getDecoder().decode(line));
                                        if (Files.size(draft) > offer.bytes()) {
                                            problem.complete(
                                                    Optional.of("it has more than its " + offer.bytes() + " bytes"));
                                        }
                                    }
                                } catch (IOException e) {
                                    problem.complete(Optional.of(FileProblem.text(e)));
                                } catch (IllegalArgumentException e) {
                                    problem.complete(Optional.of("the answer of the host is invalid"));
                                }
                            },
                            line -> {})
                    .thenAccept(answer -> problem.complete(
                            Optional.of(answer).filter(Answer::hasFailed).map(Answer::errorText)));
            return problem.join();
        }
    }

    private Optional<String> verify(Path draft) throws IOException, InterruptedException {
        Process process = distribution
                .muster(List.of("backup", "verify", draft.toAbsolutePath().toString()))
                .start();
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        return process.waitFor() == 0 ? Optional.empty() : Optional.of(errors);
    }
}
