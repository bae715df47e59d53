package io.leveret.system.effects;

import static io.leveret.system.effects.Observation.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.GetResponse;
import io.leveret.system.effects.Observation.Fate;
import io.leveret.system.effects.Observation.Overflow;
import io.leveret.system.effects.Observation.QueueBehaviour;
import io.leveret.system.effects.Observation.Retention;
import io.leveret.system.effects.Observation.Route;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Finds out with messages what one queue does, and leaves it empty. The queue must have no consumer. Not thread-safe.
 *
 * <p>It never waits for something not to happen. A dead letter stays in its source until all targets have it, so the
 * targets are complete once the source is empty.
 */
final class QueueProbe {
    static final int SMALL_BURST = 8;
    static final int LARGE_BURST = 4;
    static final int LARGE_BYTES = 100;
    static final int MAX_DELIVERIES = 5;
    static final int HOUR_MILLIS = 3_600_000;

    private static final long CONFIRM_TIMEOUT_MILLIS = 60_000;
    private static final String BARRIER_ID = "barrier";

    private final Vhost vhost;
    private final String queue;
    private final Channel channel;
    private final Set<String> causedReasons = new TreeSet<>();

    private int published;
    private int ttlHours;
    private @Nullable Retention retention;
    private boolean hasDiscardedForMissingTarget;
    private boolean hasHeldDeadLetters;

    /** A probe message that has arrived in another queue. */
    record Arrival(String queue, GetResponse message) {}

    private record Burst(Overflow overflow, int capacity) {}

    QueueProbe(Vhost vhost, String queue) throws IOException {
        this.vhost = vhost;
        this.queue = queue;
        this.channel = vhost.openChannel();
    }

    void run() throws Exception {
        long missedTargets = countMissedTargets();
        ttlHours = probeTtl();
        if (ttlHours > 0) {
            Burst small = probeOverflow(SMALL_BURST, 0);
            Burst large = probeOverflow(LARGE_BURST, LARGE_BYTES);
            if (small.overflow != Overflow.NEVER && large.overflow != Overflow.NEVER) {
                assertThat(large.overflow).as("overflow of %s", queue).isEqualTo(small.overflow);
            }
            int deliveries = probeDeliveries();
            assertThat(probeDeliveries()).as("deliveries of %s", queue).isEqualTo(deliveries);
            retention = new Retention(
                    small.overflow == Overflow.NEVER ? large.overflow : small.overflow,
                    small.capacity,
                    large.capacity,
                    deliveries,
                    probeRetryDelay(),
                    probeDeduplication());
            reject();
            reject();
        }
        expire();
        expire();
        awaitEmpty();
        hasDiscardedForMissingTarget = countMissedTargets() > missedTargets;
        channel.close();
    }

    /** Combines the results of {@link #run} with the contents of the other queues. */
    QueueBehaviour toBehaviour(List<Arrival> arrivals) {
        Map<String, List<Arrival>> byReason = arrivals.stream()
                .filter(arrival -> queue.equals(arrival.message.getProps().getAppId()))
                .collect(Collectors.groupingBy(
                        arrival -> arrival.message.getProps().getType()));
        Map<String, Fate> fates = new TreeMap<>();
        causedReasons.forEach(reason -> fates.put(reason, toFate(reason, List.of())));
        byReason.forEach((reason, letters) -> fates.put(reason, toFate(reason, letters)));
        return new QueueBehaviour(ttlHours, retention, fates, hasDiscardedForMissingTarget, hasHeldDeadLetters);
    }

    private Fate toFate(String reason, List<Arrival> letters) {
        Set<String> queues = new TreeSet<>();
        Set<Route> addresses = new HashSet<>();
        for (Arrival letter : letters) {
            GetResponse message = letter.message;
            assertThat(message.getProps().getHeaders().get("x-first-death-reason"))
                    .as("the reason of a dead letter of %s", queue)
                    .hasToString(reason);
            queues.add(letter.queue);
            addresses.add(new Route(
                    message.getEnvelope().getExchange(), message.getEnvelope().getRoutingKey()));
        }
        return new Fate(queues, addresses);
    }

    /** Reads the deadline of a stored message, because waiting for it would take long, or race with other probes. */
    private int probeTtl() throws Exception {
        publish(message("expired"), 0);
        JsonNode stored = vhost.get(vhost.path("queues", queue, "messages")).path("messages");
        if (drain().isEmpty()) {
            return 0;
        }
        JsonNode deadline = stored.path(0).path("expires_at");
        return deadline.isNumber()
                ? Math.round((float) (deadline.asLong() - System.currentTimeMillis()) / HOUR_MILLIS)
                : UNLIMITED;
    }

    private Burst probeOverflow(int count, int bytes) throws Exception {
        List<String> confirmed = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (publish(message("maxlen").messageId("m" + i), bytes)) {
                confirmed.add("m" + i);
            }
        }
        List<String> kept = drain();
        assertThat(confirmed).as("the confirmed messages of %s", queue).endsWith(kept.toArray(String[]::new));
        if (confirmed.size() < count) {
            assertThat(kept).as("the messages that %s keeps", queue).isEqualTo(confirmed);
            return new Burst(Overflow.REFUSES, kept.size());
        }
        if (kept.size() < count) {
            causedReasons.add("maxlen");
            return new Burst(Overflow.DROPS_OLDEST, kept.size());
        }
        return new Burst(Overflow.NEVER, UNLIMITED);
    }

    private int probeDeliveries() throws Exception {
        publish(message("delivery_limit"), 0);
        for (int deliveries = 0; deliveries < MAX_DELIVERIES; deliveries++) {
            GetResponse message = channel.basicGet(queue, deliveries == MAX_DELIVERIES - 1);
            if (message == null) {
                causedReasons.add("delivery_limit");
                return deliveries;
            }
            if (deliveries < MAX_DELIVERIES - 1) {
                channel.basicNack(message.getEnvelope().getDeliveryTag(), false, true);
            }
        }
        return UNLIMITED;
    }

    private boolean probeRetryDelay() throws Exception {
        publish(message("retry"), 0);
        channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), true);
        boolean isDelayed = drain().isEmpty();
        channel.queuePurge(queue);
        return isDelayed;
    }

    private boolean probeDeduplication() throws Exception {
        Map<String, Object> key =
                Map.of("x-deduplication-header", UUID.randomUUID().toString());
        publish(message("duplicate").headers(key), 0);
        publish(message("duplicate").headers(key), 0);
        return drain().size() == 1;
    }

    private void reject() throws Exception {
        publish(message("rejected"), 0);
        channel.basicReject(channel.basicGet(queue, false).getEnvelope().getDeliveryTag(), false);
        causedReasons.add("rejected");
    }

    private void expire() throws Exception {
        publish(message("expired").expiration("0"), 0);
        assertThat(drain()).as("expired messages in %s", queue).isEmpty();
        causedReasons.add("expired");
    }

    /**
     * Deletes the dead letters that wait for a target. A move takes none that is in flight, but does take those that
     * still wait for the disk. The confirm of a persistent barrier message shows that the earlier ones are past that.
     */
    private void awaitEmpty() throws Exception {
        assertThat(publish(message("expired").expiration("0").deliveryMode(2).messageId(BARRIER_ID), 0))
                .as("the confirm of the barrier in %s", queue)
                .isTrue();
        assertThat(drain()).as("expired messages in %s", queue).isEmpty();
        Vhost.await(queue + " is empty").until(() -> {
            if (fetchOutcomes().path("messages").asLong() == 0) {
                return true;
            }
            deletePending(Map.of("state", "unacked", "message_id", BARRIER_ID));
            hasHeldDeadLetters |= deletePending(Map.of("state", "unacked")) > 0;
            return false;
        });
    }

    /** Returns the number of dead letters that it has deleted. */
    private long deletePending(Map<String, String> filter) throws Exception {
        String moves = vhost.path("queues", queue, "moves");
        JsonNode id = vhost.call("POST", moves, Map.of("action", "delete", "filter", filter))
                .path("id");
        return Vhost.await("the move ends")
                .until(
                        () -> findMove(moves, id),
                        progress -> !progress.path("state").asString().equals("running"))
                .path("moved")
                .asLong();
    }

    private JsonNode findMove(String path, JsonNode id) throws Exception {
        return vhost.get(path).findParents("id").stream()
                .filter(move -> move.path("id").equals(id))
                .findFirst()
                .orElseThrow();
    }

    private long countMissedTargets() throws Exception {
        return fetchOutcomes().path("discarded").path("target_missing").asLong(0);
    }

    private JsonNode fetchOutcomes() throws Exception {
        return vhost.get(vhost.path("queues", queue, "outcomes"));
    }

    /**
     * Starts a message whose type is the reason for which it may be dead-lettered. Every second one has all binding keys,
     * so that two in a row reach every queue that a dead letter with its own routing key can reach.
     */
    private AMQP.BasicProperties.Builder message(String type) {
        Map<String, Object> headers = new HashMap<>();
        if (published++ % 2 == 0) {
            headers.put("CC", TopologyGenerator.BINDING_KEYS);
        }
        return new AMQP.BasicProperties.Builder().appId(queue).type(type).headers(headers);
    }

    /** Returns false if the queue refuses the message. */
    private boolean publish(AMQP.BasicProperties.Builder properties, int bytes) throws Exception {
        channel.basicPublish("", queue, properties.build(), new byte[bytes]);
        return channel.waitForConfirms(CONFIRM_TIMEOUT_MILLIS);
    }

    /** Removes the ready messages, and returns their ids. */
    private List<String> drain() throws IOException {
        List<String> ids = new ArrayList<>();
        for (GetResponse next = channel.basicGet(queue, true); next != null; next = channel.basicGet(queue, true)) {
            ids.add(String.valueOf(next.getProps().getMessageId()));
        }
        return ids;
    }
}
