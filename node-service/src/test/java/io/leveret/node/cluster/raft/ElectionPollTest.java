package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the polls of all followers in steps of a millisecond. The leader is silent unless a node hears it. */
class ElectionPollTest {
    private static final long MILLI = Duration.ofMillis(1).toNanos();
    private static final NodeName LEADER = new NodeName("rabbit@leader");

    private final Map<NodeName, Node> nodes = new LinkedHashMap<>();
    private final Set<NodeName> voters = new HashSet<>(Set.of(LEADER));
    private final PriorityQueue<Delivery> network = new PriorityQueue<>(Comparator.comparingLong(Delivery::at));
    private final List<Node> candidates = new ArrayList<>();
    private final Random random = new Random(1);
    private long now;

    private record Delivery(long at, Runnable action) {}

    private final class Node implements ElectionPoll.Host {
        final NodeName name;
        final ElectionPoll poll = new ElectionPoll(this, now);
        long term = 1;
        long lastIndex = 5;
        boolean hearsLink;
        boolean hearsRaft;
        boolean isLinkStalled;
        long roundTripNanos;
        long reads;
        long probes;

        Node(String host) {
            name = new NodeName("rabbit@" + host);
            nodes.put(name, this);
            voters.add(name);
        }

        void suspect() {
            poll.onNodeSilent(LEADER, now);
        }

        @Override
        public ElectionPoll.Follower follower() {
            Candidacy self = new Candidacy(name, term, voters.contains(name) ? 1 : 0, lastIndex);
            return new ElectionPoll.Follower(LEADER, hearsRaft ? 0 : now, self, voters);
        }

        @Override
        public ElectionPeers.Activity probe(NodeName leader) {
            return new ElectionPeers.Activity(
                    hearsLink ? ++reads : reads, isLinkStalled ? 0 : ++probes, roundTripNanos);
        }

        @Override
        public void poll(NodeName voter, Candidacy candidacy, Runnable onAgreed) {
            Candidacy received = Candidacy.decode(name, candidacy.encode());
            send(() -> nodes.get(voter).poll.onPolled(received, agrees -> send(agrees ? onAgreed : () -> {}), now));
        }

        @Override
        public void startElection() {
            candidates.add(this);
        }
    }

    private void send(Runnable action) {
        network.add(new Delivery(now + random.nextInt(10) * MILLI, action));
    }

    private void run(int millis) {
        for (int i = 0; i < millis; i++) {
            now += MILLI;
            while (!network.isEmpty() && network.peek().at() <= now) {
                network.remove().action().run();
            }
            nodes.values().forEach(node -> node.poll.step(now));
        }
    }

    @Test
    void standsOnceAnotherVoterFindsLeaderSilent() {
        new Node("a");
        Node b = new Node("b");
        b.suspect();
        run(45);
        assertThat(candidates).isEmpty();
        run(35);
        assertThat(candidates).containsExactly(b);
    }

    @Test
    void ignoresSilenceOfFollower() {
        Node a = new Node("a");
        a.poll.onNodeSilent(new Node("b").name, now);
        run(2000);
        assertThat(candidates).isEmpty();
    }

    @Test
    void keepsLeaderThatAnyNeededVoterHears() {
        Node a = new Node("a");
        Node b = new Node("b");
        for (int hearing = 0; hearing < 4; hearing++) {
            a.hearsLink = hearing == 0;
            a.hearsRaft = hearing == 1;
            b.hearsLink = hearing == 2;
            b.hearsRaft = hearing == 3;
            a.suspect();
            run(20_000);
        }
        assertThat(candidates).isEmpty();
    }

    @Test
    void doesNotTakeOwnStallForSilence() {
        Node a = new Node("a");
        Node b = new Node("b");
        b.isLinkStalled = true;
        a.suspect();
        run(2000);
        b.isLinkStalled = false;
        a.suspect();
        run(15);
        now += 500 * MILLI;
        run(2);
        assertThat(candidates).isEmpty();
    }

    @Test
    void waitsForRoundTripsOfDistantLeader() {
        Node a = new Node("a");
        new Node("b").roundTripNanos = 100 * MILLI;
        a.suspect();
        run(340);
        assertThat(candidates).isEmpty();
        run(50);
        assertThat(candidates).containsExactly(a);
    }

    @Test
    void needsMajorityOfFiveVoters() {
        Node a = new Node("a");
        new Node("b");
        Node c = new Node("c");
        new Node("d").hearsLink = true;
        c.hearsLink = true;
        a.suspect();
        run(20_000);
        assertThat(candidates).isEmpty();
        c.hearsLink = false;
        a.suspect();
        run(100);
        assertThat(candidates).containsExactly(a);
    }

    @Test
    void refusesCandidateOfAnotherTerm() {
        Node a = new Node("a");
        new Node("b").term = 2;
        a.suspect();
        run(2000);
        assertThat(candidates).isEmpty();
    }

    @Test
    void voterStandsForNodeThatIsNone() {
        Node a = new Node("a");
        Node b = new Node("b");
        new Node("c");
        voters.remove(a.name);
        a.suspect();
        run(200);
        assertThat(candidates).containsExactly(b);
    }

    @Test
    void limitsRateOfElections() {
        Node a = new Node("a");
        Node b = new Node("b");
        for (int second = 0; second < 30; second++) {
            (second % 2 == 0 ? a : b).suspect();
            run(1000);
        }
        assertThat(candidates).hasSize(3);
    }

    @Test
    void electsOneCandidateWithLatestLogAmongSimultaneousOnes() {
        for (int round = 0; round < 2000; round++) {
            nodes.clear();
            candidates.clear();
            voters.retainAll(Set.of(LEADER));
            int count = round % 2 == 0 ? 2 : 4;
            for (int i = 0; i < count; i++) {
                Node node = new Node("n" + i);
                node.lastIndex += random.nextInt(2);
                if (i == round % count || random.nextBoolean()) {
                    network.add(new Delivery(now + random.nextInt(40) * MILLI, node::suspect));
                }
            }
            run(150);
            long latest = nodes.values().stream()
                    .mapToLong(node -> node.lastIndex)
                    .max()
                    .orElseThrow();
            assertThat(candidates)
                    .as("round " + round)
                    .extracting(node -> node.lastIndex)
                    .containsExactly(latest);
        }
    }
}
