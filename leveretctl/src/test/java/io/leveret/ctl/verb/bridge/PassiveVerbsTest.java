package io.leveret.ctl.verb.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PassiveVerbsTest extends CtlTest {
    private static final String VERIFY = "POST /standby/%2F/verify";

    private void answer(String request, String json) {
        answers.put(request, "200 " + json.replace('\'', '"'));
    }

    private static String queue(String name, String result) {
        return "{'name':'" + name + "','result':'" + result
                + "','compared':7,'different':0,'missing':0,'extra':0,'skipped':1}";
    }

    @ParameterizedTest
    @CsvSource({
        "source, 0, is active with all messages",
        "messages_set_aside, 0, has 1 set-aside messages",
        "promoted, 69, was promoted before the switchover had finished"
    })
    void aSwitchoverClaimsAllMessagesOnlyIfItHasThem(String field, int status, String line) {
        answer("GET /standby", "[{'vhost':'/','role':'passive','link':{}}]");
        answer("POST /standby/%2F/switchover", "{}");
        answer("GET /standby/%2F", "{'vhost':'/','role':'active','" + field + "':1}");

        Run run = run("passive", "switchover");

        assertThat(run.status()).isEqualTo(status);
        assertThat(run.out() + run.err()).contains(line);
        assertThat(run.out().contains("with all messages")).isEqualTo(field.equals("source"));
    }

    @Test
    void theActiveSideShowsItsFollowersButKeepsAQuietStatusEmpty() {
        answer("GET /shovels", "[]");
        answer("GET /parameters/shovel", "[]");
        answer(
                "GET /standby",
                "[{'vhost':'/','role':'active','followers':[{'name':'b','state':'running','lag_ms':2300,'last_seen_ms':400}]},"
                        + "{'vhost':'shop','role':'active','followers':[],'warning':'both are active'}]");

        Run plain = run("passive", "status");
        Run quiet = run("-q", "passive", "status");

        assertThat(plain.out()).contains("/\tactive\tb\trunning\t2\t0", "shop\tactive\t\t\t\t\tno passive cluster");
        assertThat(quiet.out()).isBlank();
        assertThat(run("standby", "status")).as("the former name").isEqualTo(plain);
        assertThat(List.of(plain, quiet)).allMatch(each -> each.err().contains("Warning: both are active"));
        assertThat(run("passive", "status", "--followers", "--formatter", "json")
                        .out())
                .contains("\"follower\":\"b\"");
        assertThat(run("passive", "verify").err()).contains("Run 'passive verify' on the passive cluster");
    }

    @ParameterizedTest
    @CsvSource({
        "equal, 0, 'Compared 14 messages in 2 queues, and found no difference. 2 more left'",
        "different, 1, differs from the active cluster in 1 of 2 queues",
        "behind, 75, 1 of 2 queues could not be verified",
        "unverified, 75, 1 of 2 queues could not be verified"
    })
    void verifyFollowsTheCursorAndExitsWithTheWorstResult(String result, int status, String summary) {
        answer("GET /standby", "[{'vhost':'/','role':'passive','link':{}}]");
        answer(
                VERIFY,
                "{'queues':[" + queue("a", result) + "],'current':{'compared':3},'queues_total':2,'cursor':'c'}");
        afterRequest = () -> {
            if (requests.contains(VERIFY + " {}")) {
                answer(VERIFY, "{'queues':[" + queue("b", "equal") + "],'queues_total':2}");
            }
        };

        Run run = run("passive", "verify");

        assertThat(run.status()).isEqualTo(status);
        assertThat(run.out()).contains("1 of 2 queues done, 10 messages compared", "/\ta\t" + result, "/\tb\tequal\t7");
        assertThat(run.out() + run.err()).contains(summary);
        assertThat(requests).contains(VERIFY + " {\"cursor\":\"c\"}");
    }

    @Test
    void verifyFailsOnAnOldNodeAndForAnUnknownQueue() {
        answer("GET /standby", "[{'vhost':'/','role':'passive','link':{}}]");
        assertThat(run("passive", "verify").err()).contains("older release");

        answer(VERIFY, "{'queues':[" + queue("typo", "deleted") + "],'queues_total':1}");
        assertThat(run("passive", "verify", "typo").status()).isEqualTo(65);
    }
}
