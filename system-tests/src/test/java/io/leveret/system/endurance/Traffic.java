package io.leveret.system.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.ShutdownSignalException;
import io.leveret.system.devices.Outage;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs the publishers and consumers of all {@link Flow}s, each on its own thread, and reports to {@link Accounts}. Not thread-safe. */
public final class Traffic implements AutoCloseable {
    static final int NODES = 3;
    private static final int BURST_MESSAGES = 2_000;
    private static final int BATCHES_PER_BURST = 1_000;
    private static final int MAX_RESEND_MESSAGES = 100;
    private static final long OFFLINE_MILLIS = 15_000;

    private final Accounts accounts = new Accounts(System::currentTimeMillis);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Client> clients = new ArrayList<>();
    private final Cluster cluster;
    private final Random seeds;
    private final PrintStream log;
    private volatile boolean isDraining;

    /** When a client reconnects although nothing has failed. */
    private enum Habit {
        STEADY,
        ROAMING,
        INTERMITTENT
    }

    /** @param log receives each connection and failure */
    public Traffic(Cluster cluster, long seed, PrintStream log) {
        this.cluster = cluster;
        this.log = log;
        seeds = new Random(seed);
    }

    public void start() {
        clients.add(new Receiver(Flow.DEAD_LETTERS, Flow.Protocol.AMQP, Habit.STEADY));
        for (Flow flow : Flow.values()) {
            clients.add(new Publisher(flow, Habit.STEADY));
            clients.add(new Publisher(flow, Habit.ROAMING));
            if (flow.has(Flow.Trait.INTERMITTENT)) {
                clients.add(new Receiver(flow.topic(), flow.consumer, Habit.INTERMITTENT));
            } else if (!flow.has(Flow.Trait.BACKLOG)) {
                clients.add(new Receiver(flow.topic(), flow.consumer, Habit.STEADY));
                clients.add(new Receiver(flow.topic(), flow.consumer, Habit.ROAMING));
            }
            if (flow.has(Flow.Trait.ORDERED)) {
                clients.add(new Receiver(flow.topic(), flow.consumer, Habit.INTERMITTENT));
            }
        }
        clients.forEach(threads::execute);
    }

    /** Stops creating messages, and consumes the backlog. */
    public void drain() {
        isDraining = true;
        threads.execute(new Receiver(Flow.ARCHIVE.topic(), Flow.ARCHIVE.consumer, Habit.STEADY));
    }

    /** Describes the clients that have had no confirm or delivery since this time. */
    public List<String> stalledClients(long millis) {
        return clients.stream()
                .filter(client -> client.progressAt < millis)
                .map(client -> "stalled: %s at rabbit%d since %s"
                        .formatted(client.name, client.node, Instant.ofEpochMilli(client.progressAt)))
                .toList();
    }

    /** See {@link Accounts#overdue}. */
    public List<String> overdueMessages(long millis) {
        return accounts.overdue(millis);
    }

    /** See {@link Accounts#excuseStaleDeliveries}. */
    public void onOutage(Outage outage) {
        accounts.excuseStaleDeliveries(outage.node(), toWallClock(outage.from()), toWallClock(outage.to()));
    }

    private static long toWallClock(long nanos) {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    /** Evicts the messages that were settled long before this time, and returns the new violations. */
    public List<String> checkpoint(long millis) {
        accounts.evict(millis);
        return accounts.takeViolations();
    }

    public Map<String, Long> totals() {
        Map<String, Long> totals = new TreeMap<>();
        for (Flow flow : Flow.values()) {
            accounts.counts(flow).forEach((counter, count) -> totals.merge(counter, count, Long::sum));
        }
        return totals;
    }

    public List<String> summary() {
        return Stream.of(Flow.values())
                .map(flow -> "%s (%s to %s): %s".formatted(flow, flow.publisher, flow.consumer, accounts.counts(flow)))
                .toList();
    }

    /** A client that is reading its socket ends when the cluster does. */
    @Override
    public void close() {
        threads.shutdownNow();
    }

    private abstract class Client implements Runnable {
        final Random random = new Random(seeds.nextLong());
        final String name;
        volatile int node;
        volatile long progressAt;
        private final Flow.Protocol protocol;
        private final Habit habit;
        private final MqttSession.State mqttState = new MqttSession.State();

        Client(String role, Flow.Protocol protocol, Habit habit) {
            this.protocol = protocol;
            this.habit = habit;
            name = role + "-" + habit.name().toLowerCase(Locale.ROOT);
        }

        abstract void begin(Session session) throws IOException;

        abstract void step(Session session) throws IOException, InterruptedException;

        @Override
        public void run() {
            try {
                while (!threads.isShutdown()) {
                    runSession();
                }
            } catch (Exception | AssertionError e) {
                accounts.addViolation(name + " failed: " + e);
            }
        }

        private void runSession() throws Exception {
            node = 1 + random.nextInt(NODES);
            try (Session session = Session.open(protocol, cluster, node, name, mqttState)) {
                begin(session);
                log("connected");
                long end = System.currentTimeMillis() + random.nextInt(5_000, 40_000);
                while (habit == Habit.STEADY || isDraining || System.currentTimeMillis() < end) {
                    step(session);
                }
                if (random.nextBoolean()) {
                    log("disconnects");
                    session.disconnect();
                }
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                log("failed: " + (e.getCause() == null ? e : e.getCause()));
                Pause.millis(1_000);
                return;
            }
            log("closed its socket");
            Pause.millis(habit == Habit.INTERMITTENT ? OFFLINE_MILLIS : 0);
        }

        private void log(String event) {
            log.println(LocalTime.now() + " " + name + " at rabbit" + node + " " + event);
        }
    }

    /** Resends each message until it is confirmed. */
    private final class Publisher extends Client {
        private final Flow flow;
        /** The next attempt of each message, by number. */
        private final Map<Long, Message> pending = new TreeMap<>();

        Publisher(Flow flow, Habit habit) {
            super(flow.topic() + "-publisher", flow.publisher, habit);
            this.flow = flow;
        }

        @Override
        void begin(Session session) throws IOException {
            session.startPublishing();
        }

        @Override
        void step(Session session) throws IOException, InterruptedException {
            Pause.millis(random.nextInt(1_200));
            List<Message> batch = pending.isEmpty() && !isDraining
                    ? Stream.generate(() -> accounts.create(flow))
                            .limit(nextBatchSize())
                            .toList()
                    : pending.values().stream().limit(MAX_RESEND_MESSAGES).toList();
            for (Message message : batch) {
                if (pending.put(message.number(), message.nextAttempt()) != null) {
                    accounts.increment(flow, "resent");
                }
            }
            session.publish(batch, message -> {
                accounts.onConfirmed(message, node);
                progressAt = System.currentTimeMillis();
                boolean ignoresConfirm = flow.has(Flow.Trait.DEDUPLICATION) && random.nextInt(50) == 0;
                if (!ignoresConfirm) {
                    pending.remove(message.number());
                }
            });
        }

        private int nextBatchSize() {
            if (flow.has(Flow.Trait.LARGE)) {
                return 1;
            }
            return random.nextInt(BATCHES_PER_BURST) == 0 ? BURST_MESSAGES : random.nextInt(1, 12);
        }
    }

    private final class Receiver extends Client {
        private final String topic;

        Receiver(String topic, Flow.Protocol protocol, Habit habit) {
            super(topic + "-consumer", protocol, habit);
            this.topic = topic;
        }

        @Override
        void begin(Session session) throws IOException {
            session.startConsuming(topic);
        }

        @Override
        void step(Session session) throws IOException, InterruptedException {
            session.receive(this::onDelivery);
            progressAt = System.currentTimeMillis();
        }

        private Session.Verdict onDelivery(Message message, String deathReason) {
            if (topic.equals(Flow.DEAD_LETTERS)) {
                accounts.onDeadLettered(message, deathReason);
                return Session.Verdict.ACK;
            }
            assertThat(message.flow().topic()).as("queue of %s", message).isEqualTo(topic);
            if (message.flow().has(Flow.Trait.ORDERED)) {
                accounts.checkOrder(message, node);
            }
            boolean failsThisTime = message.flow().has(Flow.Trait.RETRY) && random.nextInt(20) == 0;
            if (failsThisTime || message.isPoison() || message.isInvalid()) {
                accounts.onFailed(message);
                return message.isInvalid() ? Session.Verdict.REJECT : Session.Verdict.REQUEUE;
            }
            accounts.onAcked(message);
            return Session.Verdict.ACK;
        }
    }
}
