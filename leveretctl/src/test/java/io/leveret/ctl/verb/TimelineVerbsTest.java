package io.leveret.ctl.verb;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

class TimelineVerbsTest extends CtlTest {
    @Test
    void theNewestEntryComesLastAndANameForgesNoLine() {
        assertThat(run("timeline").status()).as("an older node").isEqualTo(69);
        answers.put("GET /timeline?last=2&kind=policy", """
                200 [{"summary":"save policy new\\nline"},{"summary":"save policy old"}]""");

        assertThat(run("timeline", "-s", "--last", "2", "--kind", "policy").out())
                .containsSubsequence("old", "new")
                .hasLineCount(2);
    }
}
