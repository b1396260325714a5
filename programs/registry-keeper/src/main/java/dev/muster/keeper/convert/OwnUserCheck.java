// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.host.rights.ResolvedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Checks that a registry node or backup unit can run as its own user, and that the user of the services cannot replace
 * the programs and files that this unit uses. Not thread-safe.
 */
final class OwnUserCheck {
    private final Layout layout;
    private final UnitToConvert unit;
    private final ConversionReport report;
    private final String user;
    private final UserAccess access;

    OwnUserCheck(Layout layout, UnitToConvert unit, ConversionReport report) {
        this.layout = layout;
        this.unit = unit;
        this.report = report;
        this.user = unit.newUser().orElseThrow();
        this.access = UserAccess.ofFuture(user);
    }

    void run() {
        MusterCall call = unit.call();
        examine(Path.of(unit.manifest().argv().get(0)), UserAccess.EXECUTE);
        if (!unit.manifest().folder().equals(layout.nodeData())) {
            examine(unit.manifest().folder(), UserAccess.EXECUTE);
        }
        if (unit.isNode()) {
            call.file("config").ifPresent(file -> examine(file, UserAccess.READ));
            NodeSecretPaths.of(unit.manifest(), call)
                    .data()
                    .filter(data -> !data.equals(layout.nodeData()))
                    .ifPresent(data -> report.problem(unit.file() + ": the node has its data in " + data
                            + " (expected: "
                            + layout.nodeData() + ", the only directory that " + user + " gets); mount it there, and"
                            + " change the setting 'data'"));
        } else {
            Optional.ofNullable(call.options().get("--then"))
                    .ifPresent(program -> examine(call.path(program), UserAccess.EXECUTE));
        }
    }

    /**
     * Reports a backup unit that trusts another CA. It may back up another cluster, where its new certificate would be
     * useless.
     */
    void requireSameAuthority() {
        Optional<Path> other = unit.call().file("cacert").filter(file -> !file.equals(layout.authorities()));
        if (other.isPresent() && !isCopyOfAuthorities(other.get())) {
            report.problem(unit.file() + ": it trusts " + other.get()
                    + ", so it may back up another cluster (expected: "
                    + layout.authorities() + ", because it will get a certificate of this cluster); name that file, or"
                    + " move the unit to a host of its cluster");
        }
    }

    private boolean isCopyOfAuthorities(Path file) {
        try {
            return layout.controlOf(ResolvedPath.of(file)).isEmpty()
                    && Files.isRegularFile(file)
                    && Files.mismatch(file, layout.authorities()) < 0;
        } catch (IOException e) {
            return false;
        }
    }

    private void examine(Path file, int rights) {
        try {
            ResolvedPath path = Files.isDirectory(file) ? ResolvedPath.of(file) : ResolvedPath.withContent(file);
            Optional<String> control = layout.controlOf(path);
            if (control.isPresent()) {
                String text = unit.file() + ": user " + layout.services() + " may be able to replace " + file
                        + " and so act as " + user + ", because " + control.get()
                        + " (expected: a path that only root can change); review it, then use chown and chmod";
                if (!layout.isOnlyShared(path)) {
                    report.problem(text);
                    return;
                }
                report.note(text);
            }
            access.obstacle(file, rights)
                    .ifPresent(obstacle -> report.problem(unit.file() + ": " + user + " could not use " + file
                            + " (expected: access to " + obstacle + " for that user); run 'chmod o+"
                            + (Files.isDirectory(obstacle) ? "x " : rights == UserAccess.READ ? "r " : "rx ") + obstacle
                            + "'"));
        } catch (IOException e) {
            report.problem(
                    unit.file() + ": " + FileProblem.text(e) + " (expected: a file for " + user + "); restore it");
        }
    }
}
