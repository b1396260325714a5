// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StaleBackupWarningsTest {
    /** The events show a change at revision 50. */
    private static final List<BackupNeed> CHANGED = List.of(need(true, true, 0));
    /** The events begin at revision 50, and show no change. */
    private static final List<BackupNeed> BUSY = List.of(need(false, true, 0));

    @Test
    void eachFolderThatLacksTheChangeIsNamedOnce() {
        List<ServiceInstance> folders = List.of(
                regular("a", "alpha", 50, "f"),
                regular("a-last", "alpha", 40, "e"),
                regular("b", "beta", 49, "f"),
                regular("b-last", "beta", 49, "f"));

        assertThat(StaleBackupWarnings.of(CHANGED, folders))
                .singleElement()
                .asString()
                .startsWith("no backup in beta:/backups");
    }

    @Test
    void withoutEventsTheFingerprintDecides() {
        assertThat(StaleBackupWarnings.of(BUSY, List.of(regular("a", "alpha", 10, "f"))))
                .isEmpty();
        assertThat(StaleBackupWarnings.of(BUSY, List.of(regular("a", "alpha", 10, "e"))))
                .hasSize(1);
    }

    @Test
    void anOldProgramIsJudgedByItsRevision() {
        List<ServiceInstance> behind = List.of(regular("a", "alpha", 10, ""));

        assertThat(StaleBackupWarnings.of(CHANGED, List.of(regular("a", "alpha", 50, ""))))
                .isEmpty();
        assertThat(StaleBackupWarnings.of(CHANGED, behind))
                .singleElement()
                .asString()
                .contains(" lacks ", "upgrade");
        assertThat(StaleBackupWarnings.of(BUSY, behind))
                .singleElement()
                .asString()
                .contains(" may lack ");
        assertThat(StaleBackupWarnings.of(List.of(need(false, false, 0)), behind))
                .as("no keyspaces")
                .isEmpty();
    }

    @Test
    void withoutRegularBackupsAFollowerOrABackupOfAnyNodeIsEnough() {
        assertThat(StaleBackupWarnings.of(CHANGED, List.of()))
                .singleElement()
                .asString()
                .startsWith("no backup is known");
        assertThat(StaleBackupWarnings.of(CHANGED, List.of(folder("f", "delta", 49))))
                .hasSize(1);
        assertThat(StaleBackupWarnings.of(CHANGED, List.of(folder("f", "delta", 50))))
                .isEmpty();
        assertThat(StaleBackupWarnings.of(List.of(need(true, true, 0), need(true, true, 50)), List.of()))
                .isEmpty();
        assertThat(StaleBackupWarnings.of(List.of(need(false, false, 0)), List.of()))
                .as("no keyspaces")
                .isEmpty();
    }

    @Test
    void accessIsJudgedByItsFingerprintAtTheNewestNode() {
        List<BackupNeeds> nodes = List.of(access(60, 0xa), access(80, 0xb));
        List<ServiceInstance> folders = List.of(
                regular("a", "alpha", 70, "f").metadata("access", "a"),
                regular("b", "beta", 75, "f").metadata("access", "b"),
                regular("c", "gamma", 81, "f").metadata("access", "c"),
                regular("d", "delta", 0, ""));

        assertThat(StaleBackupWarnings.ofAccess(nodes, folders))
                .singleElement()
                .asString()
                .startsWith("no backup in alpha:/backups contains the last change of access");
        assertThat(StaleBackupWarnings.ofAccess(nodes, List.of(folder("f", "delta", 49))))
                .as("no regular backups")
                .isEmpty();
    }

    @Test
    void programThatIgnoresAccessIsNamed() {
        ServiceInstance oldProgram = regular("a", "alpha", 50, "f");

        assertThat(StaleBackupWarnings.ofAccess(List.of(access(80, 0xb)), List.of(oldProgram)))
                .singleElement()
                .asString()
                .contains("may lack", "'muster backup run' is too old");
    }

    private static BackupNeeds access(long revision, long fingerprint) {
        return new BackupNeeds(CHANGED.get(0), Optional.of(new BackupNeeds.Access(revision, fingerprint)));
    }

    private static BackupNeed need(boolean exact, boolean changed, long sent) {
        return new BackupNeed(new Position(7, 1, 90), 50, exact, 0xf, changed, sent, 0, false);
    }

    private static ServiceInstance regular(String id, String host, long revision, String fingerprint) {
        ServiceInstance folder = folder(id, host, revision).metadata("interval", "PT24H");
        return fingerprint.isEmpty() ? folder : folder.metadata("fingerprint", fingerprint);
    }

    private static ServiceInstance folder(String id, String host, long revision) {
        return ServiceInstance.of("backup", id)
                .metadata("host", host)
                .metadata("folder", "/backups")
                .metadata("revision", Long.toString(revision));
    }
}
