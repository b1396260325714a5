// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.disk.TextChecksum;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IncidentJournalTest {
    /** The tests of flipped bits open the journal thousands of times, each time with an fsync. */
    @TempDir(factory = InMemory.class)
    Path folder;

    @Test
    void whatWasWrittenIsThereAfterwardsWithItsNumberAndTime() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(journal.append(incident("a")).number()).isEqualTo(1);
            assertThat(journal.append(incident("b")).number()).isEqualTo(2);
        }
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(texts(journal)).containsExactly("a", "b");
            assertThat(journal.newest(1, each -> true).get(0).atMillis()).isEqualTo(1_234);
            assertThat(journal.append(incident("c")).number()).isEqualTo(3);
            assertThat(journal.newest(2, each -> true))
                    .extracting(Incident::text)
                    .containsExactly("b", "c");
        }
    }

    @Test
    void storedSubstituteTypeIsReadAsTheTrueOne() throws IOException {
        String line = """
                {"number":1,"id":"a.1","atMillis":1,"type":"ROUTES_KEPT_BACK","laterType":"NOT_LISTED","unit":"a","text":"text"}\
                """;
        Files.writeString(folder.resolve("incidents.log"), TextChecksum.prepend(line) + "\n");
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(journal.newest(1, each -> true).get(0).type()).isEqualTo("NOT_LISTED");
        }
    }

    @Test
    void halfWrittenLastLineIsCutAndTheNextOneCounts() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("a"));
            journal.append(incident("b"));
        }
        Path file = folder.resolve("incidents.log");
        byte[] all = Files.readAllBytes(file);
        int first = new String(all, StandardCharsets.UTF_8).indexOf('\n') + 1;
        for (int length = first; length < all.length; length++) {
            Files.write(file, Arrays.copyOf(all, length));
            try (IncidentJournal journal = IncidentJournal.open(folder)) {
                assertThat(texts(journal)).containsExactly("a");
                journal.append(incident("c"));
            }
            try (IncidentJournal journal = IncidentJournal.open(folder)) {
                assertThat(texts(journal)).containsExactly("a", "c");
            }
        }
    }

    @Test
    void changedLineIsNotBelieved() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("truth"));
        }
        Path file = folder.resolve("incidents.log");
        Files.writeString(file, Files.readString(file).replace("truth", "false"));
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(texts(journal)).isEmpty();
        }
    }

    @Test
    void everyFlippedBitCostsTheIncidentThatItIsInAndWhatComesLaterIsTold() throws IOException {
        Path file = folder.resolve("incidents.log");
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("a"));
            journal.append(incident("b"));
            journal.append(incident("c"));
            journal.markUploaded(3);
        }
        byte[] original = Files.readAllBytes(file);
        for (int bit = 0; bit < original.length * 8; bit++) {
            byte[] flipped = original.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, flipped);
            List<String> left;
            try (IncidentJournal journal = IncidentJournal.open(folder)) {
                left = texts(journal);
                // A damaged line feed joins two lines.
                assertThat(left)
                        .hasSizeBetween(original[bit / 8] == '\n' ? 1 : 2, 3)
                        .isSubsetOf("a", "b", "c");
                assertThat(journal.oldestNotUploaded()).isEmpty();
                journal.append(incident("d"));
            }
            try (IncidentJournal journal = IncidentJournal.open(folder)) {
                assertThat(texts(journal))
                        .startsWith(left.toArray(String[]::new))
                        .endsWith("d");
                assertThat(journal.oldestNotUploaded())
                        .get()
                        .extracting(Incident::text)
                        .isEqualTo("d");
            }
        }
    }

    @Test
    void everyFlippedBitOfWhatTheRegistryHasLeavesNothingUntold() throws IOException {
        Path file = folder.resolve("incidents.sent");
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            for (int i = 1; i <= 20; i++) {
                journal.append(incident("text " + i));
            }
            journal.markUploaded(12);
        }
        byte[] original = Files.readAllBytes(file);
        for (int bit = 0; bit < original.length * 8; bit++) {
            byte[] flipped = original.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, flipped);
            try (IncidentJournal journal = IncidentJournal.open(folder)) {
                assertThat(journal.oldestNotUploaded())
                        .get()
                        .extracting(Incident::text)
                        .isEqualTo("text 1");
            }
        }
    }

    @Test
    void fullJournalWhoseFirstLineIsDamagedBeginsANewFile() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder, 2_000)) {
            while (!Files.exists(folder.resolve("incidents.old"))) {
                journal.append(incident("text"));
            }
        }
        Path file = folder.resolve("incidents.log");
        Files.writeString(file, Files.readString(file).replace("text", "lost"));
        try (IncidentJournal journal = IncidentJournal.open(folder, 2_000)) {
            for (int i = 1; i <= 100; i++) {
                journal.append(incident("text " + i));
                try (IncidentJournal again = IncidentJournal.open(folder, 2_000)) {
                    assertThat(texts(again)).isEqualTo(texts(journal)).endsWith("text " + i);
                }
            }
        }
    }

    @Test
    void whatTheRegistryHasIsRemembered() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("a"));
            journal.append(incident("b"));
            assertThat(journal.oldestNotUploaded())
                    .get()
                    .extracting(Incident::text)
                    .isEqualTo("a");
            journal.markUploaded(1);
        }
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(journal.oldestNotUploaded())
                    .get()
                    .extracting(Incident::text)
                    .isEqualTo("b");
            journal.markUploaded(2);
            assertThat(journal.oldestNotUploaded()).isEmpty();
        }
    }

    @Test
    void damagedNoteOfWhatTheRegistryHasMeansNothing() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("a"));
            journal.markUploaded(1);
        }
        Files.writeString(folder.resolve("incidents.sent"), "");
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(journal.oldestNotUploaded())
                    .get()
                    .extracting(Incident::text)
                    .isEqualTo("a");
        }
    }

    @Test
    void journalIsBoundedAndKeepsTheNewest() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder, 2_000)) {
            for (int i = 1; i <= 100; i++) {
                journal.append(incident("text " + i));
            }
        }
        try (IncidentJournal journal = IncidentJournal.open(folder, 2_000)) {
            List<String> texts = texts(journal);
            assertThat(texts).hasSizeBetween(8, 40);
            assertThat(texts.get(texts.size() - 1)).isEqualTo("text 100");
            assertThat(Files.size(folder.resolve("incidents.log"))).isLessThanOrEqualTo(2_000);
            assertThat(Files.size(folder.resolve("incidents.old"))).isLessThanOrEqualTo(2_000);
        }
    }

    @Test
    void journalsHaveDifferentNamesAndKeepThem() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder);
                IncidentJournal other = IncidentJournal.open(Files.createDirectory(folder.resolve("other")))) {
            assertThat(journal.name()).isNotEqualTo(other.name());
            try (IncidentJournal again = IncidentJournal.open(folder)) {
                assertThat(again.name()).isEqualTo(journal.name());
            }
            Files.writeString(folder.resolve("journal-name"), "damaged");
            try (IncidentJournal again = IncidentJournal.open(folder)) {
                assertThat(again.name()).isNotEqualTo(journal.name()).isNotEqualTo("damaged");
            }
        }
    }

    @Test
    void rubbishBehindTheEndIsCut() throws IOException {
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            journal.append(incident("a"));
        }
        Files.writeString(folder.resolve("incidents.log"), "\n\nrubbish\n", StandardOpenOption.APPEND);
        try (IncidentJournal journal = IncidentJournal.open(folder)) {
            assertThat(texts(journal)).containsExactly("a");
        }
    }

    private static List<String> texts(IncidentJournal journal) {
        return journal.newest(1_000, each -> true).stream().map(Incident::text).toList();
    }

    private static Incident incident(String text) {
        return new Incident(0, "orders-1.2", 1_234, "GAVE_UP", "orders-1", null, null, null, text);
    }
}
