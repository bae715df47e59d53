package io.leveret.system.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.ControlApi;
import io.leveret.system.harness.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Both followers lead a queue with a mirror on the Raft leader. The election timeout is too long to pre-empt a poll. */
@Tag("faults")
class EarlyElectionIT {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final Map<String, String> SETTINGS = Map.of(
            "LEVERET_DISK_FREE_LIMIT", "20MB",
            "LEVERET_ELECTION_TIMEOUT_SECONDS", "15",
            "LEVERET_NET_TICKTIME", "120",
            "LEVERET_LEADER_SILENCE_MILLIS", "60000",
            "LEVERET_MIRROR_DEADLINE_SECONDS", "3000",
            "LEVERET_MIRROR_LAG_MILLIS", "1000");

    private Lab lab;
    private Cluster cluster;
    private ControlApi api;
    private int leader;
    private int[] followers;

    @BeforeEach
    void start() throws Exception {
        Lab.checkRequirements();
        lab = Lab.of(NODES.size());
        cluster = Cluster.unstarted("early-election", NODES.size(), SETTINGS, lab);
        api = new ControlApi(cluster);
        for (int node : NODES) {
            cluster.launch(node);
        }
        NODES.forEach(cluster::awaitUsable);
        leader = await().until(() -> api.raftLeader(1), NODES::contains);
        followers = lab.others(leader);
        await().until(() -> cluster.ctl(1, "list_feature_flags").out().matches("(?s).*election_polls\\s+enabled.*"));
        api.send(leader, "PUT", "/policies/%2F/ha", "{'pattern':'','definition':{'ha-mode':'all'}}");
        for (int node : followers) {
            api.send(node, "PUT", "/queues/%2F/q" + node, "{'durable':true,'node':'" + Cluster.name(node) + "'}");
            await().until(() -> api.get(node, "/queues/%2F/q" + node)
                            .path("synchronised_slave_nodes")
                            .size()
                    == 2);
        }
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
        lab.close();
    }

    @Test
    void replacesFrozenLeaderButNotOneBehindBrokenLink() throws Exception {
        try (Connection first = cluster.connect(followers[0]);
                Connection second = cluster.connect(followers[1])) {
            Channel left = first.createChannel();
            Channel right = second.createChannel();
            left.confirmSelect();
            right.confirmSelect();
            publish(left, 0).waitForConfirmsOrDie(60_000);
            publish(right, 1).waitForConfirmsOrDie(60_000);

            lab.cut(followers[0], leader);
            lab.cut(leader, followers[0]);
            publish(left, 0);
            await().until(() -> log(followers[0]).contains("does not agree to an early election"));
            lab.join();
            left.waitForConfirmsOrDie(60_000);
            assertThat(elections()).isEmpty();
            assertThat(api.raftLeader(followers[1])).isEqualTo(leader);

            cluster.signal(leader, "STOP");
            try {
                publish(left, 0);
                publish(right, 1).waitForConfirmsOrDie(60_000);
                left.waitForConfirmsOrDie(60_000);
                assertThat(elections()).hasSize(1);
            } finally {
                cluster.signal(leader, "CONT");
            }
        }
    }

    @Test
    void aStoppingLeaderNamesItsSuccessor() throws Exception {
        cluster.stop(leader);

        assertThat(api.raftLeader(followers[0])).isEqualTo(followers[0]);
        for (int node : followers) {
            assertThat(log(node)).doesNotContain("this node starts an election");
        }
    }

    private Channel publish(Channel channel, int follower) throws IOException {
        channel.basicPublish("", "q" + followers[follower], MessageProperties.MINIMAL_PERSISTENT_BASIC, new byte[1]);
        return channel;
    }

    private List<String> elections() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int node : followers) {
            log(node)
                    .lines()
                    .filter(line -> line.contains("a majority of the voters"))
                    .forEach(lines::add);
        }
        return lines;
    }

    private String log(int node) throws IOException {
        return Files.readString(cluster.directory().resolve("rabbit" + node + ".log"));
    }
}
