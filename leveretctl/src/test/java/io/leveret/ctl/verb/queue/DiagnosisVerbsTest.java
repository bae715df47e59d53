package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.Test;

class DiagnosisVerbsTest extends CtlTest {
    private static final String DIAGNOSIS = """
            "diagnosis":{"kind":"stuck_consumer","severity":"critical","text":"a\\tb has held 2","seconds":61}""";

    private void respond(String unknownNodes) {
        answers.put(
                "POST /queue-list/diagnoses",
                "200 {\"total\":1,\"unknown_nodes\":[" + unknownNodes
                        + "],\"queues\":[{\"vhost\":\"/\",\"name\":\"mail\",\"messages\":7," + DIAGNOSIS + "}]}");
    }

    @Test
    void diagnosesAreListedAndEscaped() {
        respond("");
        assertThat(run("list_diagnoses", "-s"))
                .isEqualTo(new Run(0, "/\tmail\t7\tstuck_consumer\ta\\011b has held 2\n", ""));
        assertThat(run("list_diagnoses", "-s", "severity", "seconds").out()).isEqualTo("critical\t61\n");
    }

    @Test
    void anIncompleteListIsNotASuccess() {
        assertThat(run("list_diagnoses").err()).contains("cannot diagnose queues");
        respond("\"old@host\"");
        Run partial = run("list_diagnoses");
        assertThat(partial.status()).isEqualTo(75);
        assertThat(partial.out()).contains("mail");
        assertThat(partial.err()).contains("old@host");
        assertThat(run("list_diagnoses", "-p", "missing").out()).doesNotContain("mail");
    }

    @Test
    void queuesAndConsumersHaveTheNewColumns() {
        answers.put(
                "GET /queues/%2F",
                "200 [{\"name\":\"mail\",\"messages\":7," + DIAGNOSIS + "},{\"name\":\"ok\",\"messages\":0}]");
        answers.put("GET /consumers/%2F", """
                200 [{"channel_details":{"user_provided_name":"mailer"},"messages_unacknowledged":2,"seconds_without_ack":61}]""");

        assertThat(run("list_queues", "-s", "name", "diagnosis_kind").out()).isEqualTo("mail\tstuck_consumer\nok\t\n");
        assertThat(run("list_consumers", "-s", "user_provided_name,messages_unacknowledged,seconds_without_ack")
                        .out())
                .isEqualTo("mailer\t2\t61\n");
    }

    @Test
    void silencesAreListedWithReadableTimes() {
        assertThat(run("list_silences").err()).contains("Upgrade all nodes");
        answers.put("GET /silences", """
                200 [{"name":"a","kind":"paused","until":60000},{"name":"b","kind":"growing"}]""");

        assertThat(run("list_silences", "-s", "name", "until").out()).isEqualTo("a\t1970-01-01T00:01:00Z\nb\t\n");
        assertThat(run("clear_silence", "c", "paused").err()).contains("no silence of paused for 'c'");
    }

    @Test
    void aQueueThatIsDownHasNoLengthAndADroppingExchangeIsNamed() {
        answers.put("POST /queue-list/diagnoses", """
                200 {"total":1,"queues":[{"name":"q","messages":0,"diagnosis":{"kind":"down"}}],
                "discards":{"items":[{"type":"exchange","name":"x","vhost":"/","messages":9,"sustained":true}]}}""");

        Run listed = run("list_diagnoses", "-s", "name", "messages", "kind");

        assertThat(listed.out()).isEqualTo("q\t\tdown\n");
        assertThat(listed.err()).contains("Exchange 'x' in vhost '/' keeps dropping");
    }
}
