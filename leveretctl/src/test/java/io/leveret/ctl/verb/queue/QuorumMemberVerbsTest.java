package io.leveret.ctl.verb.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.ctl.CtlTest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class QuorumMemberVerbsTest extends CtlTest {
    @BeforeEach
    void listQueues() {
        answers.put("GET /nodes/a", "200 {}");
        answers.put("GET /nodes/c", "200 {}");
        answers.put("GET /queues?disable_stats=true", """
                200 [{"vhost":"v","name":"one","type":"quorum","replication":{"replicas":[{"node":"a"}]}},
                {"vhost":"v","name":"two","type":"quorum","replication":{"replicas":[{"node":"a"},{"node":"b"}]}},
                {"vhost":"v","name":"other","type":"quorum","replication":{"replicas":[{"node":"b"},{"node":"c"}]}},
                {"vhost":"v","name":"plain","type":"classic","replication":{"replicas":[{"node":"a"}]}}]""");
    }

    @Test
    void growSelectsQuorumQueuesWithoutAMemberOnTheNode() {
        answers.put("PUT /queues/v/one/members/c", "200 {\"size\":2}");
        answers.put("PUT /queues/v/two/members/c", "200 {\"size\":3}");
        assertThat(run("-s", "grow", "c", "all").out()).isEqualTo("v\tone\t2\tok\nv\ttwo\t3\tok\n");
        assertThat(run("-s", "grow", "c", "even").out()).isEqualTo("v\ttwo\t3\tok\n");
        assertThat(run("-s", "grow", "c", "all", "--queue-pattern", "^o").out()).isEqualTo("v\tone\t2\tok\n");
        assertThat(run("-s", "grow", "c", "all", "--vhost-pattern", "w").out()).isBlank();
        assertThat(run("grow", "c", "odd").status()).isNotZero();
        assertThat(run("grow", "unknown", "all").status()).isEqualTo(69);
    }

    @Test
    void shrinkListsARefusalButFailsIfTheOutcomeIsUnknown() {
        answers.put("DELETE /queues/v/one/members/a", "409 {\"reason\":\"last_node\"}");
        answers.put("DELETE /queues/v/two/members/a", "200 {\"size\":1}");
        assertThat(run("-s", "shrink", "a", "--errors-only"))
                .isEqualTo(new Run(0, "v\tone\t1\terror: last_node\n", "Warning: 1 queue is unchanged\n"));
        answers.put("DELETE /queues/v/two/members/a", "503 {\"reason\":\"no majority\"}");
        assertThat(run("shrink", "a").status()).isNotZero();
    }
}
