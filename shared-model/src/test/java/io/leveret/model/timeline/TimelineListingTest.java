package io.leveret.model.timeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Most entries have the topics of release 1.1.0, and follow each other by a second. */
class TimelineListingTest {
    private static final Result DONE = new Result("done", null, null, null);
    private static final Result NO_OP = new Result("done", null, "{}", "{}");

    private final List<TimelineEntry> newestFirst = new ArrayList<>();
    private long now;

    @Test
    void aNoOpThatRelease110ListedStaysOnThePage() {
        request("save", "wages", NO_OP);

        assertThat(describe(list("last=4"))).containsExactly("save wages");
    }

    @Test
    void noFloodDisplacesAChangeFromTheFirstPage() {
        request("purge", "wages", DONE);
        for (int i = 0; i < 250; i++) {
            request("publish to", "q" + i, DONE);
            request("get messages from", "q" + i, new Result("refused", "no queue", null, null));
            add("traffic", new Author("ops", "api", "a"), new Action("save", "queue", "/", "q" + i), NO_OP, List.of());
            request("delete", "q" + i, new Result("refused", "no queue q" + i, null, null));
            event("eviction", new QueueSet("evicted", "/", i + 1, List.of()));
            event("sync", new QueueSet("synchronised", "/", i + 1, List.of()));
        }

        TimelineListing page = list("last=4");

        assertThat(describe(page)).containsExactly("sync b x250", "eviction b x250", "delete q249 x250", "purge wages");
        assertThat(page.hiddenTraffic()).isEqualTo(750);
        assertThat(page.hasMore()).isFalse();
        assertThat(page.rows().get(2).repeats().text())
                .isEqualTo("250 times, for 250 objects, between 1970-01-01 00:00:05 and 00:24:59");
        assertThat(describe(list("topic=traffic")))
                .containsExactly("save q249 x250", "get messages from q249 x250", "publish to q249 x250");
        assertThat(describe(list("name=q7")))
                .containsExactly("delete q7", "save q7", "get messages from q7", "publish to q7");
        assertThat(list("fold=false&last=1000").rows()).hasSize(751);
    }

    @Test
    void aQueryOfRelease110GetsItsEntriesAndThenThoseThatTrafficDisplaced() {
        request("save", "wages", DONE);
        request("purge", "wages", DONE);
        for (int i = 0; i < 250; i++) {
            request("get messages from", "q" + i, DONE);
        }
        request("delete", "q0", DONE);

        assertThat(describe(listPlain("kind=queue&last=2")))
                .containsExactly("delete q0", "get messages from q249", "purge wages");
        assertThat(describe(listPlain("last=1"))).containsExactly("delete q0");
        assertThat(listPlain("last=1000").rows())
                .extracting(TimelineListing.Row::entry)
                .isEqualTo(newestFirst);
        assertThat(listPlain("topic=all&last=2").rows()).hasSize(2);
    }

    @Test
    void getsThatRemoveMessagesAreListedAndFoldOnlyWithinTheirQueue() {
        request("get messages from", "wages", new Result("done", "75 messages were removed.", null, null));
        for (int i = 2; i < 12; i++) {
            request("get messages from", "q", new Result("done", i + " messages were removed.", null, null));
        }

        assertThat(describe(list("severity=warning")))
                .containsExactly("get messages from q x10", "get messages from wages");
    }

    @Test
    void fewDistantOrDifferentEntriesStaySeparate() {
        for (int i = 0; i < TimelineListing.MIN_REPEATS; i++) {
            now += TimelineListing.MAX_GAP_MILLIS;
            event("down");
        }
        for (int i = 0; i < TimelineListing.MIN_REPEATS; i++) {
            request("purge", "q", new Result("done", i + " messages", null, null));
            request("save", "q", new Result("done", null, null, "{\"a\":" + i + "}"));
            event("loss", new QueueSet("lost", "/", 1, List.of("q" + i)));
        }
        for (int i = 1; i < TimelineListing.MIN_REPEATS; i++) {
            event("restarted");
        }

        assertThat(list("last=100").rows()).hasSameSizeAs(newestFirst);
    }

    @Test
    void thePagesTogetherAreTheWholeListing() {
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            // A third of the entries have the same sort key as their predecessor.
            now += random.nextInt(3) == 0 ? -1_000 : random.nextInt(400_000);
            request(random.nextInt(9) == 0 ? "publish to" : "purge", "q" + random.nextInt(12), DONE);
        }
        TimelineListing whole = list("last=1000");

        List<TimelineListing.Row> rows = new ArrayList<>();
        int hidden = 0;
        TimelineListing page;
        do {
            String cursor = rows.isEmpty()
                    ? ""
                    : TimelineQuery.cursorOf(rows.get(rows.size() - 1).entry());
            page = list("last=7&cursor=" + cursor);
            rows.addAll(page.rows());
            hidden += page.hiddenTraffic();
        } while (page.hasMore());

        assertThat(rows).isEqualTo(whole.rows()).anyMatch(row -> row.repeats() != null);
        assertThat(hidden).isEqualTo(whole.hiddenTraffic());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            severity=warning                  | failover b, purge Wages
            severity=error                    | failover b
            severity=error&vhost=/            | ''
            vhost=shop                        | failover b
            text=wAGES                        | failover b, purge Wages
            text=wages&vhost=shop             | ''
            text=75 messages                  | purge Wages
            kind=queue&last=1                 | save new
            user=ops&until=1970-01-01 00:00:01 | purge Wages
            since=1s                          | returned b, failover b
            since=1970-01-01T01:00:04+01:00   | returned b
            topic=cluster&since=1970-01-01    | returned b, failover b
            """)
    void filtersApplyBeforeTheLimit(String query, String expected) {
        request("purge", "Wages", new Result("done", "75 messages were dropped.", null, null));
        request("save", "new", DONE);
        event(
                "failover",
                new QueueSet("unclean", "shop", 1, List.of("cart")),
                new QueueSet("promoted", "/", 1, List.of("wages")));
        event("returned");

        assertThat(String.join(", ", describe(list(query)))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "last=1001",
        "severity=high",
        "topic=x",
        "fold=1",
        "cursor=7",
        "since=soon",
        "until=2026-13-01",
        "since=1s&until=1d",
        "since=+999999999-01-01"
    })
    void aBadParameterIsNamed(String query) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> list(query))
                .withMessageStartingWith("'" + query.substring(0, query.indexOf('=')) + "' must");
    }

    /** Lists with the defaults of the Timeline page. */
    private TimelineListing list(String query) {
        return listPlain("fold=true&topic=" + (query.contains("name=") ? "all&" : "audit&") + query);
    }

    private TimelineListing listPlain(String query) {
        Map<String, String> parameters = new HashMap<>();
        for (String pair : query.split("&", -1)) {
            parameters.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return TimelineListing.of(newestFirst, TimelineQuery.parse(parameters, now));
    }

    private static List<String> describe(TimelineListing page) {
        return page.rows().stream()
                .map(row -> row.entry().action().verb() + " "
                        + row.entry().action().name()
                        + (row.repeats() == null ? "" : " x" + row.repeats().count()))
                .toList();
    }

    private void request(String verb, String queue, Result result) {
        add("operations", new Author("ops", "api", "a"), new Action(verb, "queue", "/", queue), result, List.of());
    }

    private void event(String verb, QueueSet... queues) {
        add("cluster", new Author("", "node", "a"), new Action(verb, "node", "", "b"), DONE, List.of(queues));
    }

    private void add(String topic, Author author, Action action, Result result, List<QueueSet> queues) {
        now += 1_000;
        newestFirst.add(
                0, new TimelineEntry("e" + newestFirst.size(), now, now, topic, author, action, result, queues));
    }
}
