package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Requirement;
import io.leveret.system.workload.History;
import io.leveret.system.workload.Workload;
import io.leveret.testing.ErrorLines;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A standby takes over the data of a node again and again, under load. It loses no confirmed message, and no file has two
 * writers. {@code -Dstandby.takeovers=50} does it more often than a build.
 */
@Tag("standby")
class StandbyIT {
    private static final int TAKEOVERS = Integer.getInteger("standby.takeovers", Strike.values().length);
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    private static final long LEASE_MILLIS = 5_000;
    private static final long CALM_MILLIS = 1_000;
    private static final int EXIT_FATAL = 70;
    private static final int QUEUES = 5;
    private static final int MIN_CONFIRMED = 500;
    private static final String BACKLOG = "backlog";
    private static final int BACKLOG_PER_TAKEOVER = 1_000;

    /** What happens to the process that has the data. */
    private enum Strike {
        KILL,
        /** It is stopped, and wakes up when the next one has just taken the data. */
        FREEZE,
        HANGING_DISK
    }

    private final List<String> problems = new ArrayList<>();
    private final List<Long> millisAfterLease = new ArrayList<>();
    private int published;

    @BeforeAll
    static void checkRequirements() throws Exception {
        Requirement.needs("cc", "/usr/bin/cc", "--version");
    }

    @Test
    void noConfirmedMessageIsLostAndNoFileHasTwoWriters() throws Exception {
        ErrorLines.expect("has lost its lease", "disk is not responding");
        try (StandbyPair pair = new StandbyPair()) {
            pair.launch(1);
            await().atMost(PATIENCE).until(() -> pair.isUsable(1));
            pair.launch(2);
            int active = 1;
            for (int turn = 1; turn <= TAKEOVERS; turn++) {
                int next = StandbyPair.PROCESSES + 1 - active;
                await().atMost(PATIENCE).until(() -> pair.isWaiting(next));
                publishBacklog(pair, active);
                Strike strike = Strike.values()[(turn - 1) % Strike.values().length];
                strike(pair, strike, turn, active, next);
                active = next;
                assertThat(problems).as("see %s", pair.directory()).isEmpty();
            }
            assertThat(backlog(pair, active))
                    .isEqualTo(IntStream.range(0, published).boxed().toList());
            System.out.printf(
                    "%d takeovers, %d messages of the backlog; ready after the end of the lease: %s ms%n",
                    TAKEOVERS, published, millisAfterLease.stream().sorted().toList());
        }
    }

    private void strike(StandbyPair pair, Strike strike, int turn, int active, int next) throws Exception {
        List<String> queues = IntStream.range(0, QUEUES)
                .mapToObj(each -> "q." + turn + "." + each)
                .toList();
        try (Connection connection = pair.connect(active)) {
            for (String queue : queues) {
                connection.createChannel().queueDeclare(queue, true, false, false, Map.of());
            }
        }
        History history = new History();
        try (Workload load = new Workload(pair, StandbyPair.PROCESSES, queues, history)) {
            await("messages flow").until(() -> history.confirmed() > MIN_CONFIRMED);
            long epoch = pair.epoch();
            Witness witness =
                    new Witness(pair.epochDirectory(epoch), pair.directory().resolve("witness-" + turn));
            long struck = System.nanoTime();
            begin(pair, strike, active);
            await("another process has the data")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> pair.epoch() > epoch);
            long taken = System.currentTimeMillis();
            long leaseEnd = pair.renewedAt(epoch) + LEASE_MILLIS;
            if (strike == Strike.FREEZE) {
                await().atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(10))
                        .until(() -> Files.exists(pair.epochDirectory(epoch + 1)));
                pair.signal(active, "CONT");
            }
            await("the next process is ready")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> pair.isUsable(next));
            millisAfterLease.add(System.currentTimeMillis() - leaseEnd);
            awaitEnd(pair, strike, active);
            problems.addAll(witness.writtenAfter(taken));
            pair.launch(active);
            long before = history.confirmed();
            await("messages flow again").atMost(PATIENCE).until(() -> history.confirmed() > before + MIN_CONFIRMED);
            load.stopPublishing();
            await("all publishes are answered").atMost(PATIENCE).until(load::isAnswered);
            awaitEmpty(pair, next, queues, history);
            problems.addAll(history.problems(struck));
            System.out.printf(
                    "%d %s: the data was taken %d ms after the end of the lease, ready after %d ms; %d files unchanged,"
                            + " %d messages confirmed%n",
                    turn,
                    strike,
                    taken - leaseEnd,
                    millisAfterLease.get(turn - 1),
                    witness.files(),
                    history.confirmed());
        }
    }

    private static void begin(StandbyPair pair, Strike strike, int active) throws Exception {
        switch (strike) {
            case KILL -> pair.kill(active);
            case FREEZE -> pair.signal(active, "STOP");
            case HANGING_DISK -> pair.hang(active, true);
            default -> throw new IllegalArgumentException(strike.name());
        }
    }

    /** A process that has lost its lease ends by itself. */
    private static void awaitEnd(StandbyPair pair, Strike strike, int active) throws Exception {
        Process process = pair.process("rabbit" + active);
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        if (strike != Strike.KILL) {
            assertThat(process.exitValue()).isEqualTo(EXIT_FATAL);
        }
        pair.hang(active, false);
    }

    private static void awaitEmpty(StandbyPair pair, int node, List<String> queues, History history) throws Exception {
        try (Connection connection = pair.connect(node)) {
            Channel channel = connection.createChannel();
            await("all queues are empty").atMost(PATIENCE).until(() -> {
                long ready = 0;
                for (String queue : queues) {
                    ready += channel.messageCount(queue);
                }
                long quiet = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - history.lastDelivery());
                return ready == 0 && quiet > CALM_MILLIS;
            });
        }
    }

    /** Messages that stay in their queue over all takeovers. */
    private void publishBacklog(StandbyPair pair, int node) throws Exception {
        try (Connection connection = pair.connect(node)) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(BACKLOG, true, false, false, Map.of());
            channel.confirmSelect();
            for (int i = 0; i < BACKLOG_PER_TAKEOVER; i++) {
                byte[] body = String.valueOf(published++).getBytes();
                channel.basicPublish("", BACKLOG, MessageProperties.MINIMAL_PERSISTENT_BASIC, body);
            }
            channel.waitForConfirmsOrDie(60_000);
        }
    }

    private static List<Integer> backlog(StandbyPair pair, int node) throws Exception {
        List<Integer> found = new ArrayList<>();
        try (Connection connection = pair.connect(node)) {
            Channel channel = connection.createChannel();
            for (GetResponse each = channel.basicGet(BACKLOG, true);
                    each != null;
                    each = channel.basicGet(BACKLOG, true)) {
                found.add(Integer.parseInt(new String(each.getBody())));
            }
        }
        return found;
    }
}
