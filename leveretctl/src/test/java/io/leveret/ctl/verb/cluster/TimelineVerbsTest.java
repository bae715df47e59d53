package io.leveret.ctl.verb.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimelineVerbsTest extends CtlTest {
    @Test
    void theNewestEntryComesLastAndANameForgesNoLine() {
        assertThat(run("timeline").status()).as("an older node").isEqualTo(69);
        answers.put("GET /timeline?last=2&kind=policy&fold=true", """
                200 [{"summary":"save policy new\\nline","severity":"info"},{"summary":"save policy old"}]""");

        assertThat(run("timeline", "-s", "--last", "2", "--kind", "policy").out())
                .containsSubsequence("old", "new")
                .hasLineCount(2);
    }

    @Test
    void filtersGoToTheNodeAndRepeatsAndTheNextPageAreNamed() {
        answers.put("GET /timeline?last=1&vhost=shop&text=a%20b&severity=warning&since=2h&fold=true", """
                200 [{"summary":"purge","severity":"warning","cursor":"7_e","repeats":
                {"count":250,"objects":1,"since":"2026-03-12T09:14:03Z","until":"2026-03-12T09:20:11Z"}}]""");

        Run run =
                run("timeline", "--last", "1", "-p", "shop", "--text", "a b", "--severity", "warning", "--since", "2h");

        assertThat(run.out()).contains("warning\t250 times between 2026-03-12 09:14:03 and 09:20:11");
        assertThat(run.err()).isEqualTo("For older entries, add --cursor 7_e\n");
        assertThat(run("timeline", "--since", "soon").err()).contains("--since must be an age");
    }

    @Test
    void theFormatsForProgramsAreNotFolded() {
        answers.put("GET /timeline?last=50", "200 [{\"summary\":\"publish\",\"severity\":\"info\"}]");

        for (String formatter : List.of("json", "json_stream", "csv")) {
            assertThat(run("timeline", "--formatter", formatter).out()).contains("publish");
        }
    }

    @Test
    void aNodeOfRelease110GivesTheSameListing() {
        String entry = """
                {"id":"%d","order":%1$d,"time":%1$d,"topic":"operations","author":{"user":"ops","via":"api","node":"a"},
                "action":{"verb":"%s","kind":"queue","vhost":"/","name":"q"},"result":{"outcome":"done"},"queues":[]}""";
        String page = "200 {\"cluster\":\"c\",\"entries\":[%s],\"next\":\"n\",\"more\":%b}";
        answers.put("GET /timeline?last=1&fold=true", "200 [{\"summary\":\"publish to queue q in /\"}]");
        answers.put("GET /node/timeline?after=", page.formatted(entry.formatted(2, "publish to"), true));
        answers.put("GET /node/timeline?after=n", page.formatted(entry.formatted(1, "purge"), false));

        assertThat(run("timeline", "--last", "1").out())
                .containsSubsequence("Purged queue q in vhost /\tdone\t\twarning", "Published to queue q");
    }
}
