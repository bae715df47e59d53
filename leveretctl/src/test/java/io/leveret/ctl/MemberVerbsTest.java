package io.leveret.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberVerbsTest extends CtlTest {
    @Test
    void aNodeThatRunsIsNotReset() {
        answers.put("GET /node/process", "200 {\"state\":\"paused\"}");

        assertThat(List.of(run("reset"), run("force_reset"), run("join_cluster", "rabbit@mq2")))
                .allMatch(each -> each.status() == 64 && each.err().contains("rabbitmqctl stop_app"));
        assertThat(requests).noneMatch(each -> each.startsWith("POST"));
    }

    @Test
    void joiningNamesTheOtherNodeAndWhatWasLost() {
        answers.put("GET /node/process", "200 {\"state\":\"stopped\"}");
        answers.put("POST /node/process/join_cluster", "200 {\"deleted_queues\":[{\"vhost\":\"/\",\"name\":\"q\"}]}");

        Run run = run("join_cluster", "--ram", "rabbit@mq2");

        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("with rabbit@mq2", "ram has no effect", "Deleted queue 'q' in vhost '/'");
        assertThat(requests).contains("POST /node/process/join_cluster {\"control\":\"mq2:15681\"}");
    }
}
