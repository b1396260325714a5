// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reports the files of Muster that have another owner or wider permissions than the installation has set. Applies only to a host on
 * which node, backups and services run as separate users. The findings have the severity {@code NOTE}, because an operator may have
 * made the change on purpose.
 *
 * @param root the root directory of the host
 */
record LayoutCheck(Path root) implements DoctorCheck {
    private static final String SUBJECT = "files";

    @Override
    public List<Finding> run() throws IOException {
        List<Finding> findings = new ArrayList<>();
        Path layout = HostFile.LAYOUT.below(root);
        if (Files.isReadable(layout) && Files.readString(layout).strip().equals("separate")) {
            for (HostFile file : HostFile.values()) {
                if (Files.exists(file.below(root))) {
                    compare(file.below(root), file.ownership()).ifPresent(findings::add);
                }
            }
        }
        return findings;
    }

    private static Optional<Finding> compare(Path file, Ownership expected) throws IOException {
        PosixFileAttributes attributes = Files.readAttributes(file, PosixFileAttributes.class);
        Ownership found = new Ownership(
                attributes.owner().getName(),
                attributes.group().getName(),
                (Integer) Files.getAttribute(file, "unix:mode") & 0777);
        boolean groupHasMoreThanOthers = (found.mode() >> 3 & ~found.mode() & 07) != 0;
        if (found.user().equals(expected.user())
                && (found.mode() & ~expected.mode() & 077) == 0
                && (found.group().equals(expected.group()) || !groupHasMoreThanOthers)) {
            return Optional.empty();
        }
        return Optional.of(Finding.note(
                SUBJECT,
                file + " has the owner " + found.user() + ":" + found.group() + " and the mode " + found.octalMode(),
                "unless that is intended, run 'chown " + expected.user() + ":" + expected.group() + " " + file
                        + " && chmod " + expected.octalMode() + " " + file + "'"));
    }
}
