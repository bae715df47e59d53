package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelinePage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.flywaydb.core.Flyway;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The admin's copy of the timeline. */
class TimelineImporterTest extends AdminTest {
    private static final String INSERT_OF_1_0_0 = """
            insert into change_made (made_at, user_name, via, verb, kind, vhost, name, before_json, outcome)
            values (timestamp with time zone '1970-01-01 00:00:01+00', 'ops', 'api', 'delete', 'policy', '/', 'old', '{"priority":1}', 'DONE')""";

    private static final Result DONE = new Result("done", null, null, null);

    @Autowired
    private ChangeRepository changes;

    @Autowired
    private HistoryWriter table;

    @Autowired
    private History history;

    @Autowired
    private JdbcTemplate sql;

    @BeforeEach
    @AfterEach
    void empty() {
        changes.deleteAllInBatch();
    }

    @Test
    void theRowsOfRelease100StayAndThatReleaseCanStillWrite() {
        SingleConnectionDataSource old = new SingleConnectionDataSource("jdbc:h2:mem:", true);
        try (old) {
            JdbcTemplate there = new JdbcTemplate(old);
            Flyway.configure().dataSource(old).target("2").load().migrate();
            there.update(INSERT_OF_1_0_0);
            var row = there.queryForMap("select * from change_made");

            Flyway.configure().dataSource(old).load().migrate();

            assertThat(there.queryForMap("select * from change_made"))
                    .containsAllEntriesOf(row)
                    .containsEntry("LISTED_AT", row.get("MADE_AT"));
            assertThat(there.update(INSERT_OF_1_0_0)).isOne();
        }
    }

    @Test
    void pagesAreFollowedAndAnEntryIsStoredOnce() {
        TimelineEntry first = policy("1", 1, "api", DONE);
        NODE.shows("/node/timeline?after=", new TimelinePage("", List.of(first), "p1", true));
        NODE.shows(
                "/node/timeline?after=p1",
                new TimelinePage("", List.of(first, policy("2", 2, "cli", DONE)), "", false));
        try {
            history.newest(9);

            assertThat(history.newest(9)).extracting(ChangeRow::who).containsExactly("CLI on a", "ops, by API");
        } finally {
            NODE.shows("/node/timeline?after=", new TimelinePage("", List.of(), "", false));
        }
    }

    @Test
    void theNodesEntryReplacesTheAdminsRowWhicheverEndsFirst() {
        TimelineEntry.Action delete = new TimelineEntry.Action("delete", "policy", "/", "old");
        table.insert(new Change("1", Instant.EPOCH, "ops", "api", delete, null));
        table.importEntries(List.of(policy("1", 1, "api", DONE)));
        table.complete("1", row -> row.complete(Change.Outcome.UNKNOWN, "no answer", null));

        assertThat(history.newest(9)).singleElement().matches(ChangeRow::isDone);
    }

    @Test
    void aChangeThatThisAdminSentBeforeItsUpgradeIsListedOnce() {
        sql.update(INSERT_OF_1_0_0);
        List<TimelineEntry> entries = List.of(policy("1", 1_200, "admin", DONE), policy("2", 1_300, "admin", DONE));
        table.importEntries(entries);
        table.importEntries(entries);

        assertThat(history.newest(9)).extracting(ChangeRow::who).containsExactlyInAnyOrder("ops, by API", "ops");
    }

    @Test
    void aFullTopicLosesItsOldestRowsAndNoOthers() {
        sql.update(INSERT_OF_1_0_0);
        table.importEntries(List.of(failover(List.of())));
        sql.update("""
                insert into change_made (made_at, listed_at, topic, user_name, via, verb, kind, vhost, name, outcome)
                select now(), dateadd(second, x, now()), 'settings', 'ops', '', 'delete', 'policy', '', x, 'DONE' from system_range(1, ?)""", HistoryWriter.MAX_ROWS);
        table.importEntries(List.of(policy("oldest", 1, "api", DONE)));

        table.prune();

        assertThat(changes.count()).isEqualTo(HistoryWriter.MAX_ROWS + 2L);
        assertThat(changes.findByEntryId("oldest")).isEmpty();
    }

    @Test
    void aFullTopicLosesRepeatsFirst() {
        table.importEntries(List.of(policy("oldest", 1, "api", DONE)));
        insert(HistoryWriter.MAX_ROWS + 5, "settings", "import", "/");

        table.prune();

        assertThat(changes.count()).isEqualTo(HistoryWriter.MAX_ROWS);
        assertThat(changes.findByEntryId("oldest")).isPresent();
    }

    @Test
    void aScriptOverManyObjectsDisplacesNoOtherUserOrVerb() {
        insert(1, "operations", "purge", "/");
        insert(1, "operations", "delete", "/");
        sql.update("update change_made set user_name = 'ann' where verb = 'delete'");
        insert(HistoryWriter.MAX_ROWS, "operations", "delete", "/");
        sql.update("update change_made set name = id");

        table.prune("operations", 100);

        assertThat(sql.queryForList("select user_name || ' ' || verb from change_made", String.class))
                .hasSize(100)
                .contains("app purge", "ann delete");
    }

    @Test
    void theOverviewReadsOnlyTheNewestRowsOfEachTopic() {
        table.importEntries(List.of(policy("1", 1, "api", DONE)));
        insert(2_000, "operations", "synchronise", "/");

        assertThat(history.newest(6))
                .extracting(row -> row.entry().action().verb() + row.repeats().replaceAll(" between.*", ""))
                .containsExactly("synchronise50 times", "delete");
    }

    @ParameterizedTest
    @CsvSource({
        "topic, settings",
        "user, ops",
        "vhost, /",
        "until, 1970-01-01T00:00:00.001Z",
        "cursor, 2_x",
        "since, 9000-01-01"
    })
    void rowsThatAFilterExcludesAreNotLoaded(String parameter, String value) {
        table.importEntries(List.of(policy("1", 1, "api", DONE)));
        insert(1, "operations", "purge", "foreign");
        // Loading this row would fail.
        sql.update("update change_made set outcome = 'CORRUPT' where verb = 'purge'");

        assertThat(list(Map.of(parameter, value)).rows()).hasSize(parameter.equals("since") ? 0 : 1);
    }

    @Test
    void hiddenTrafficIsCountedOnItsPageWithoutLoadingIt() throws Exception {
        table.importEntries(List.of(policy("1", 1, "api", DONE), policy("2", 2, "api", DONE)));
        insert(1_200, "traffic", "publish to", "/");
        insert(300, "traffic", "publish to", "foreign");
        PageClient browser = PageClient.loggedIn(port, "guest");
        assertThat(browser.get("/timeline?text=foreign").body()).contains("300 requests");
        sql.update("update change_made set outcome = 'CORRUPT' where topic = 'traffic'");

        assertThat(browser.get("/timeline?last=1").body()).contains("1,500 requests");
        assertThat(browser.get("/timeline?cursor=2_2").body())
                .contains("policy old")
                .doesNotContain("Show traffic");
        assertThat(browser.get("/timeline?vhost=foreign").body()).contains("300 requests");
        assertThat(page("mgt")).contains("1,200 requests");
    }

    @Test
    void requestsThatReachedNoNodeAreRetainedApartFromChanges() {
        for (String verb : List.of("publish to", "purge", "synchronise")) {
            TimelineEntry.Action action = new TimelineEntry.Action(verb, "queue", "/", "q");
            table.insert(new Change(verb, Instant.EPOCH, "ops", "api", action, null));
        }
        table.complete("synchronise", row -> row.complete(Change.Outcome.UNAVAILABLE, "no node", null));

        assertThat(sql.queryForList("select topic from change_made order by id", String.class))
                .containsExactly("traffic", "local", "refused");
    }

    @Test
    void theTrafficOfRelease110IsHiddenAndCountedOnlyInTheUsersVhosts() throws Exception {
        table.importEntries(List.of(policy("1", 1, "api", DONE)));
        insert(1_200, "operations", "publish to", "/");
        insert(300, "operations", "publish to", "foreign");

        assertThat(page("guest"))
                .contains("Deleted policy old", "1,500 requests")
                .doesNotContain("publish to");
        assertThat(page("mgt")).contains("Deleted policy old", "1,200 requests");
        assertThat(PageClient.loggedIn(port, "mgt").get("/timeline?topic=all").body())
                .contains("Deleted policy old", "1,200 times between");
        assertThat(history.newest(1)).extracting(ChangeRow::what).containsExactly("Deleted policy old in vhost /");
    }

    @Test
    void theApiListsTrafficUnfoldedAndThenTheChangesThatItDisplaced() {
        table.importEntries(List.of(policy("1", 1, "api", DONE)));
        insert(1_200, "traffic", "publish to", "/");

        assertThat(list(Map.of()).rows()).hasSize(201).allMatch(row -> row.repeats() == null);
        assertThat(list(Map.of()).rows().get(200).entry().id()).isEqualTo("1");
        assertThat(list(Map.of("kind", "queue")).rows()).hasSize(200);
    }

    private TimelineListing list(Map<String, String> parameters) {
        SignedInUser ops = new SignedInUser("ops", List.of("administrator"), List.of("/"), "", null, false);
        return history.listVisible(ops, history.parseQuery(parameters), false).page();
    }

    @Test
    void thePageLinksToOlderEntriesAndNamesABadFilter() throws Exception {
        table.importEntries(List.of(policy("1", 1, "api", DONE), event("down", List.of())));
        PageClient browser = PageClient.loggedIn(port, "guest");

        assertThat(browser.get("/timeline?last=1").body())
                .contains("went down", ">error<", "href=\"/timeline?last=1&amp;cursor=1_down\"")
                .doesNotContain("policy old");
        assertThat(browser.get("/timeline?last=1&cursor=1_down").body())
                .contains("policy old", ">Newest<")
                .doesNotContain("went down", ">Older<");
        assertThat(browser.get("/timeline?since=soon").body()).contains("must be an age", "value=\"soon\"");
    }

    @Test
    void aRefusedRequestDoesNotHideWhoDeletedAnObject() {
        table.importEntries(
                List.of(policy("1", 1, "api", DONE), policy("2", 2, "cli", new Result("refused", "no", null, null))));

        assertThat(history.lastDeletion("policy", "/", "old")).get().asString().contains("by ops");
    }

    private void insert(int count, String topic, String verb, String vhost) {
        sql.update("""
                insert into change_made (made_at, listed_at, topic, user_name, via, verb, kind, vhost, name, outcome)
                select now(), dateadd(second, x, now()), ?, 'app', 'api', ?, 'queue', ?, 'q', 'DONE' from system_range(1, ?)""", topic, verb, vhost, count);
    }

    @Test
    void aFailoverShowsEachUserTheQueuesOfTheirOwnVhosts() throws Exception {
        table.importEntries(List.of(
                failover(List.of(
                        new QueueSet("promoted", "/", 2, List.of("mine")),
                        new QueueSet("promoted", "foreign", 40, List.of("theirs")),
                        new QueueSet("promoted", "", 100, List.of()))),
                event("down", List.of()),
                event("sync", List.of(new QueueSet("synchronised", "foreign", 1, List.of("theirs"))))));

        assertThat(page("guest")).contains("142 queues promoted", "theirs", "went down", "Mirrors on node b");
        assertThat(page("mon"))
                .contains("b: 2 queues promoted", "went down")
                .doesNotContain("theirs", "foreign", "Mirrors on node b");
        assertThat(page("mgt"))
                .contains("b: 2 queues promoted", "mine and 1 more")
                .doesNotContain("theirs", "foreign", "went down");
    }

    @Test
    void aPolicyWhoseEarlierVersionIsUnknownHasNoUndo() {
        table.importEntries(
                List.of(policy("1", 1, "api", new Result("done", null, Result.NOT_STORED, "{\"priority\":1}"))));

        assertThat(history.newest(1)).singleElement().matches(row -> !row.mayRollBack());
    }

    private String page(String user) throws Exception {
        return PageClient.loggedIn(port, user).get("/timeline").body();
    }

    private static TimelineEntry policy(String id, long time, String via, Result result) {
        Action action = new Action("delete", "policy", "/", "old");
        return new TimelineEntry(id, time, time, "settings", new Author("ops", via, "a"), action, result, List.of());
    }

    private static TimelineEntry failover(List<QueueSet> queues) {
        return event("failover", queues);
    }

    private static TimelineEntry event(String verb, List<QueueSet> queues) {
        Action action = new Action(verb, "node", "", "b");
        return new TimelineEntry(verb, 1, 1, "cluster", new Author("", "node", "a"), action, DONE, queues);
    }
}
