package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import io.leveret.ctl.client.CtlException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OutcomeVerbsTest extends CtlTest {
    private static final String CAUSE = "{'source':'policy','policy':'caps','key':'max-length','value':'2'}";

    private void respond(String path, String json) {
        answers.put("GET " + path, "200 " + json.replace('\'', '"'));
    }

    @BeforeEach
    void declare() {
        respond("/queues/%2F/q?disable_stats=true", "{}");
        respond("/exchanges/%2F/amq.default?disable_stats=true", "{}");
    }

    @Test
    void printsTheBalanceAndWhatItOmits() {
        respond(
                "/queues/%2F/q/outcomes",
                "{'since':1000,'since_creation':false,'initial':1,'received':8,'removed':{'acked':3},"
                        + "'discarded':{'maxlen':4},'messages':2,'causes':{'maxlen':" + CAUSE + "}}");
        assertThat(run("message_outcomes", "q").out().lines().map(String::strip))
                .containsExactly(
                        "Counted since 1970-01-01T00:00:01Z, when its leader started. Earlier outcomes are unknown",
                        "1  in the queue then",
                        "8  received",
                        "3  removed: acked",
                        "4  discarded: maxlen (max-length = 2 in policy 'caps')",
                        "2  in the queue now");
    }

    @Test
    void listsSamples() {
        respond(
                "/queues/%2F/q/discards",
                "{'discards':[{'time':0,'reason':'maxlen','routing_key':'k','cause':" + CAUSE + "}]}");
        assertThat(run("list_discards", "q").out())
                .contains("1970-01-01T00:00:00Z\tmaxlen\tk\t\tmax-length = 2 in policy 'caps'");
    }

    @Test
    void failsIfANodeIsUnknownOrTooOld() {
        respond("/exchanges/%2F/amq.default/outcomes", "{'unroutable':5,'unknown_nodes':['rabbit2@host']}");
        Run run = run("message_outcomes", "--exchange", "");
        assertThat(run.out()).contains("5  discarded: unroutable");
        assertThat(run.err()).contains("rabbit2@host are unknown");
        assertThat(run.status()).isEqualTo(CtlException.TIMED_OUT);
        assertThat(run("message_outcomes", "q").err()).contains("Upgrade it first");
    }

    @Test
    void printsTheReasonsAndTheRouteOfDeadLetters() {
        respond("/queues/%2F/q/outcomes", "{'removed':{'dead_lettered':3},'dead_lettered':{'expired':2,'rejected':1}}");
        respond(
                "/queues/%2F/q/dead-letter-route",
                "{'exchange':'dlx','exchange_exists':true,'queues':['a','b'],'open':false}");
        assertThat(run("message_outcomes", "q").out())
                .contains("Dead-lettered by reason: 2 expired, 1 rejected")
                .contains("exchange 'dlx', which leads to queues 'a', 'b'");
    }

    @Test
    void printsTheCommandThatExplainsEachUnroutableKey() {
        String sample = "{'time':0,'reason':'unroutable','exchange':'','routing_key':'-a b'}";
        respond("/exchanges/%2F/amq.default/discards", "{'discards':[" + sample + "," + sample + "]}");
        assertThat(run("list_discards", "--exchange", "").out())
                .containsOnlyOnce("To see why: leveretctl explain_route -- '' '-a b'\n");
        assertThat(run("-q", "list_discards", "--exchange", "").out()).doesNotContain("explain_route");
    }
}
