package io.leveret.node.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A journal is taken over although its earlier owner still has the files open. */
class JournalHandoverTest {
    private static final JournalSettings SETTINGS = new JournalSettings(8192, 2, 8192, 1 << 20, 16384, 1 << 30, 1000);
    private static final int BODY = 200;

    @TempDir
    private Path directory;

    private final Random random = new Random(5);
    private SteppedJournal earlier;
    private int next = 1;

    @BeforeEach
    void fill() throws IOException {
        earlier = open("1", SETTINGS);
        work(earlier, 400);
    }

    private SteppedJournal open(String name, JournalSettings settings) throws IOException {
        return new SteppedJournal(new DiskStorage(directory.resolve(name), 16), settings);
    }

    private SteppedJournal takeOver(String from, String to) throws IOException {
        JournalHandover.link(directory.resolve(from), Files.createDirectory(directory.resolve(to)));
        return open(to, SETTINGS.inherited());
    }

    /** Enough to fill, release and use log files again, and to fill segments. */
    private void work(SteppedJournal journal, int messages) {
        for (int i = 0; i < messages; i++) {
            journal.owner.publish(1, next++, BODY);
            if (i % 8 == 0) {
                journal.owner.settleSome(1, random);
                journal.settleDown();
            }
        }
        journal.settleDown();
        assertThat(journal.fatal).isEmpty();
    }

    private Map<String, byte[]> files(String name) throws IOException {
        Map<String, byte[]> bytes = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory.resolve(name))) {
            for (Path each : files.toList()) {
                bytes.put(each.getFileName().toString(), Files.readAllBytes(each));
            }
        }
        return bytes;
    }

    @Test
    void theLaterOwnerWritesToNoFileOfTheEarlierOne() throws IOException {
        Map<String, byte[]> before = files("1");
        SteppedJournal later = takeOver("1", "2");
        work(later, 800);

        assertThat(later.journal.statistics().releasedFiles()).isGreaterThan(10);
        Map<String, byte[]> after = files("1");
        assertThat(after.keySet()).isEqualTo(before.keySet());
        before.forEach((name, bytes) ->
                assertThat(Arrays.equals(bytes, after.get(name))).as(name).isTrue());
    }

    @Test
    void aLateWriteOfTheEarlierOwnerChangesNothing() throws IOException {
        long expected = earlier.owner.fingerprint();
        SteppedJournal later = takeOver("1", "2");
        assertThat(later.owner.fingerprint()).isEqualTo(expected);

        earlier.owner.publish(1, 1_000_000, BODY);
        earlier.sync();
        work(later, 30);
        expected = later.owner.fingerprint();
        later.restart();

        assertThat(later.owner.fingerprint()).isEqualTo(expected);
        assertThat(later.readAll(1).seen).isEqualTo(later.owner.live.get(1L).size());
        assertThat(later.owner.corrupt).isEmpty();
        assertThat(later.report.truncatedBytes()).isZero();
    }

    @Test
    void nothingIsLostOverManyOwners() throws IOException {
        SteppedJournal owner = earlier;
        for (int turn = 1; turn < 20; turn++) {
            owner.owner.publish(1, next++, BODY);
            owner.sync();
            long expected = owner.owner.fingerprint();
            owner = takeOver(String.valueOf(turn), String.valueOf(turn + 1));

            assertThat(owner.owner.fingerprint()).isEqualTo(expected);
            assertThat(owner.owner.missing()).isZero();
            work(owner, 50);
            assertThat(owner.readAll(1).seen).isEqualTo(owner.owner.live.get(1L).size());
        }
    }
}
