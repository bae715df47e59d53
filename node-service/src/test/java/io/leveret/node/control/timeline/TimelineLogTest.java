package io.leveret.node.control.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.timeline.TimelineEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class TimelineLogTest {
    private final TimelineLog log = new TimelineLog();

    @Test
    void logsAgreeInWhateverOrderTheEntriesAndTheirVersionsCome() {
        Random random = new Random(1);
        List<TimelineEntry> entries = new ArrayList<>();
        for (int i = 0; i < 2 * TimelineLog.MAX_ENTRIES; i++) {
            entries.add(Entries.of("e" + i, 10L * i + random.nextInt(5)));
            entries.add(Entries.of("e" + i, 10L * i + random.nextInt(5)));
        }
        entries.forEach(log::add);
        TimelineLog other = new TimelineLog();
        Collections.shuffle(entries, random);
        entries.forEach(other::add);
        // The nodes pull from each other.
        log.newestFirst().forEach(other::add);
        other.newestFirst().forEach(log::add);

        assertThat(other.newestFirst()).hasSize(TimelineLog.MAX_ENTRIES).isEqualTo(log.newestFirst());
    }

    @Test
    void aFloodOfOneTopicDisplacesNoOther() {
        log.add(Entries.of("policy", 1));
        for (int i = 0; i < 200; i++) {
            log.add(Entries.of("publish" + i, 2 + i, TimelineEntry.OPERATIONS, "x".repeat(32_768)));
        }

        assertThat(log.newestFirst())
                .extracting(TimelineEntry::id)
                .hasSize(64)
                .startsWith("publish199")
                .endsWith("policy");
    }

    @Test
    void trafficAndRefusalsThatRelease110RecordedDisplaceNoOperation() {
        log.add(request(1, "purge", "wages", "done"));
        for (int i = 1; i <= TimelineLog.MAX_ENTRIES; i++) {
            log.add(request(2 * i, "publish to", "q" + i, "done"));
            log.add(request(2 * i + 1, "delete", "q" + i, "refused"));
        }

        assertThat(log.newestFirst()).last().isEqualTo(request(1, "purge", "wages", "done"));
    }

    @Test
    void repeatsDisplaceOnlyEachOtherInWhateverOrderTheyCome() {
        List<TimelineEntry> entries = new ArrayList<>(List.of(request(0, "purge", "wages", "done")));
        for (int i = 1; i <= 3 * TimelineLog.MAX_ENTRIES; i++) {
            entries.add(request(i, "synchronise", "q" + i % 7 % 5, "done"));
        }
        entries.forEach(log::add);
        TimelineLog other = new TimelineLog();
        Collections.shuffle(entries, new Random(1));
        entries.forEach(other::add);

        assertThat(log.newestFirst())
                .hasSize(TimelineLog.MAX_ENTRIES)
                .endsWith(request(0, "purge", "wages", "done"))
                .isEqualTo(other.newestFirst());
    }

    @Test
    void aScriptOverManyObjectsDisplacesNoOtherUserVerbOrRareObjectInWhateverOrder() {
        List<TimelineEntry> others = List.of(
                request(0, "purge", "wages", "done"),
                request(1, "delete", "wages", "done", "ann"),
                request(2, "save", "wages", "done"));
        List<TimelineEntry> entries = new ArrayList<>(others);
        for (int i = 2; i <= 2 * TimelineLog.MAX_ENTRIES; i++) {
            entries.add(request(2 * i, "delete", "q" + i, "done"));
            entries.add(request(2 * i + 1, "save", "q", "done"));
        }
        entries.forEach(log::add);
        TimelineLog other = new TimelineLog();
        Collections.shuffle(entries, new Random(1));
        entries.forEach(other::add);

        assertThat(log.newestFirst())
                .hasSize(TimelineLog.MAX_ENTRIES)
                .containsAll(others)
                .isEqualTo(other.newestFirst());
    }

    private static TimelineEntry request(long order, String verb, String queue, String outcome) {
        return request(order, verb, queue, outcome, "ops");
    }

    private static TimelineEntry request(long order, String verb, String queue, String outcome, String user) {
        return new TimelineEntry(
                "e" + order,
                order,
                order,
                TimelineEntry.OPERATIONS,
                new TimelineEntry.Author(user, "api", "a"),
                new TimelineEntry.Action(verb, "queue", "/", queue),
                new TimelineEntry.Result(outcome, null, null, null),
                List.of());
    }

    @Test
    void anEntryFollowsThoseOfAClockThatIsAhead() {
        log.add(Entries.of("ahead", 9_000));
        log.add(Entries.of("later", log.nextOrder(1_000)));

        assertThat(log.newestFirst()).extracting(TimelineEntry::id).containsExactly("later", "ahead");
    }

    @Test
    void aReaderGetsAnOldEntryThatArrivesLateAndNothingTwice() {
        log.add(Entries.of("new", 9));
        long last = log.readAfter(0).last();
        log.add(Entries.of("new", 9));
        log.add(Entries.of("old", 1));

        assertThat(log.readAfter(last).entries()).extracting(TimelineEntry::id).containsExactly("old");
    }
}
