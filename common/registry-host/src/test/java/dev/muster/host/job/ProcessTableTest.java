// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.host.ProcFiles.HostProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProcessTableTest {
    private static final Mark MARK = new Mark(123_456_789_012_345_678L);

    @TempDir
    private Path proc;

    @Test
    void nameMayLookLikeFields() throws IOException {
        stat(7, "a) Z 1 (b", "T", 1);
        Files.createDirectory(proc.resolve("sys"));

        assertThat(new LinuxProcesses(proc).ids()).containsExactly(7L);
        assertThat(new LinuxProcesses(proc).find(7)).contains(new HostProcess(7, 3, 4, 5, 990, true, "a) Z 1 (b"));
    }

    @Test
    void zombieHasEndedUnlessOtherThreadsRun() throws IOException {
        stat(7, "work", "Z", 1);
        stat(8, "work", "Z", 2);
        ProcessTable table = new LinuxProcesses(proc);

        assertThat(table.find(7)).isEmpty();
        assertThat(table.find(8)).isPresent();
        assertThat(table.find(9)).isEmpty();
    }

    @Test
    void markIsInTheLimitsOrInItsVariable() throws IOException {
        write(7, "limits", "Max file locks            " + MARK + "   unlimited            locks\n");
        write(8, "environ", "A=b\0MUSTER_LOCK_MARKS=" + MARK + " 876543210987654321\0");
        write(9, "environ", "MUSTER_LOCK_MARKS=876543210987654321\0A=" + MARK + "\0");
        ProcessTable table = new LinuxProcesses(proc);

        assertThat(table.ids()).filteredOn(id -> table.hasMark(id, MARK)).containsExactlyInAnyOrder(7L, 8L);
    }

    @Test
    void bothTablesKnowTheParentOfThisProcess() {
        ProcessHandle self = ProcessHandle.current();
        long parent = self.parent().map(ProcessHandle::pid).orElse(0L);

        assertThat(new PortableProcesses().ids()).contains(self.pid());
        assertThat(new PortableProcesses().find(self.pid()).map(HostProcess::parent))
                .contains(parent);
        assertThat(ProcessTable.ofThisHost().find(self.pid()).map(HostProcess::parent))
                .contains(parent);
    }

    private void stat(long id, String name, String state, int threads) throws IOException {
        write(
                id,
                "stat",
                id + " (" + name + ") " + state + " 3 4 5 0 -1 0 0 0 0 0 0 0 0 0 20 0 " + threads + " 0 990 1 1\n");
    }

    private void write(long id, String file, String text) throws IOException {
        Files.writeString(
                Files.createDirectories(proc.resolve(Long.toString(id))).resolve(file), text);
    }
}
