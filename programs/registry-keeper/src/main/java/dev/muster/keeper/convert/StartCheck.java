// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.List;
import java.util.Optional;
import java.util.regex.PatternSyntaxException;

/** Checks that the next start of the keeper will work, and will give no other user the rights of root. Not thread-safe. */
final class StartCheck {
    private final Layout layout;
    private final String systemdVariables;
    private final ConversionReport report;

    StartCheck(Layout layout, String systemdVariables, ConversionReport report) {
        this.layout = layout;
        this.systemdVariables = systemdVariables;
        this.report = report;
    }

    /**
     * Checks a host before an upgrade that does not change its users. If the keeper already runs as root, files that it
     * uses and another user can change cause only warnings, because refusing the upgrade would not remove the risk.
     * This check runs none of those files as root.
     */
    void beforeUpgrade(String host) {
        read().ifPresent(start -> {
            List<String> foreign =
                    start.isRoot() ? UnsafeRootFileFinder.findForeign(start, layout.services()) : List.of();
            foreign.forEach(finding -> report.note("warning: " + finding));
            JdkCheck jdks = new JdkCheck(layout, start, report);
            jdks.testKeeper(foreign.isEmpty() ? start.user() : layout.services());
            // Discard the problems of manifests: an invalid one concerns only its unit, and prevents no upgrade.
            jdks.testUnits(UnitReader.read(layout, host, new ConversionReport()));
            jdks.noteSkippedJdks();
        });
    }

    /**
     * Checks a host whose keeper will run as root. The launcher script is tested as root only if no problem has been
     * found so far.
     */
    void beforeConversion() {
        read().ifPresent(start -> {
            UnsafeRootFileFinder.findForeign(start, layout.services()).forEach(report::problem);
            SystemdRestrictionCheck.examine(start, layout, report);
            if (!report.hasProblems()) {
                new JdkCheck(layout, start, report).testKeeper("root");
            }
        });
    }

    private Optional<KeeperStartupConfig> read() {
        String reason;
        try {
            return Optional.of(KeeperStartupConfig.read(layout, systemdVariables));
        } catch (IOException e) {
            reason = FileProblem.text(e);
        } catch (InvalidPathException | PatternSyntaxException e) {
            reason = e.getMessage();
        }
        report.problem("the files that start the keeper cannot be read: " + reason + "; correct that");
        return Optional.empty();
    }
}
