package io.leveret.node.control.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TimelineFileTest {
    @TempDir
    Path directory;

    private final TimelineLog log = new TimelineLog();

    @Test
    void theFormatStaysReadable() throws IOException {
        Files.writeString(path(), """
                fd59f9b3 {"id":"e","order":2,"time":1,"topic":"cluster","author":{"user":"","via":"node","node":"a"},\
                "action":{"verb":"failover","kind":"node","vhost":"","name":"b"},"result":{"outcome":"done"},\
                "queues":[{"effect":"promoted","vhost":"/","count":7,"names":["q"]}],"of_a_later_release":1}
                """);

        assertThat(stored())
                .extracting(TimelineText::summary)
                .containsExactly("Queues lost their leader on node b: 7 queues promoted");
    }

    @Test
    void aCorruptLineAndATornEndCostOnlyThemselves() throws IOException {
        List.of("a", "b", "c", "d").forEach(id -> log.add(Entries.of(id, id.charAt(0))));
        new TimelineFile(path(), log).save();
        String text = Files.readString(path()).replace("\"id\":\"b\"", "\"id\":\"x\"");
        Files.writeString(path(), "\0\0\n" + text.substring(0, text.length() - 9));

        TimelineLog restarted = new TimelineLog();
        TimelineFile file = new TimelineFile(path(), restarted);
        file.load();
        restarted.add(Entries.of("e", 'e'));
        file.save();

        assertThat(stored()).containsExactly(Entries.of("e", 'e'), Entries.of("c", 'c'), Entries.of("a", 'a'));
    }

    @Test
    void whatCouldNotBeWrittenIsWrittenLater() throws IOException {
        TimelineFile file = new TimelineFile(path(), log);
        Files.createDirectory(path());
        file.load();
        log.add(Entries.of("a", 1));
        file.save();
        assertThat(file.isFailing()).isTrue();

        Files.delete(path());
        file.save();

        assertThat(file.isFailing()).isFalse();
        assertThat(stored()).containsExactly(Entries.of("a", 1));
    }

    @Test
    void theFileIsBounded() throws IOException {
        TimelineFile file = new TimelineFile(path(), log);
        for (int i = 0; i < 250; i++) {
            log.add(Entries.of("e" + i, i, TimelineEntry.SETTINGS, "x".repeat(100_000)));
            file.save();
            assertThat(Files.size(path())).isLessThan(TimelineFile.MAX_BYTES + 101_000L);
        }

        assertThat(stored()).isEqualTo(log.newestFirst());
    }

    @Test
    void fullTopicsLeaveRoomToAppendAndRelease110CanLoadTheFile() {
        assertThat(TimelineFile.MAX_BYTES).isBetween(2 * TimelineLog.MAX_TOTAL_BYTES, 23 << 20);
    }

    private Path path() {
        return directory.resolve("timeline");
    }

    private List<TimelineEntry> stored() {
        TimelineLog read = new TimelineLog();
        new TimelineFile(path(), read).load();
        return read.newestFirst();
    }
}
