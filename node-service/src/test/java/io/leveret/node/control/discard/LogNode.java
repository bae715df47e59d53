package io.leveret.node.control.discard;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.discard.DiscardMeter;
import io.leveret.node.broker.discard.DiscardPage;
import io.leveret.node.broker.discard.DiscardSamples;
import io.leveret.node.broker.discard.DiscardTotal;
import io.leveret.node.broker.discard.OutcomeRecorder;
import io.leveret.node.broker.discard.OutcomeRegistry;
import io.leveret.node.broker.discard.UnroutableLog;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.queue.Unroutable;
import io.leveret.node.control.http.Json;
import io.leveret.node.runtime.NodeClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** A node's discard log with its own clocks and metadata. Nodes that apply the same changes have the same positions. */
final class LogNode implements NodeClock {
    static final VhostName VHOST = new VhostName("shop");
    static final long MAX_BYTES = 100_000;

    private static final long PERIOD_MILLIS = 60_000;
    private static final Message MESSAGE =
            new Message("", "key", MessageProperties.builder().toBytes(), new byte[0], true);

    final DiscardLog log;
    long wallMillis = 1_800_000_000_000L;

    private final OutcomeRegistry registry;
    private final UnroutableLog unroutable;
    private final Map<QueueName, Long> incarnations = new HashMap<>();
    private final Map<Long, OutcomeRecorder> recorders = new HashMap<>();
    private final Map<Long, DiscardMeter> meters = new HashMap<>();
    private DefinitionsImage image = DefinitionsImage.EMPTY;
    private long position;
    private long millis;

    LogNode(int number) {
        millis = (number - 2) * 987_654_321L;
        log = new DiscardLog(number, () -> image, queue -> incarnations.getOrDefault(queue, 0L), this, MAX_BYTES);
        registry = new OutcomeRegistry(() -> image, this, new DiscardSamples(MAX_BYTES), log);
        unroutable = new UnroutableLog(() -> image, this, registry);
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
        declare("orders");
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public long currentTimeMillis() {
        return wallMillis;
    }

    void advance(long byMillis) {
        millis += byMillis;
        wallMillis += byMillis;
    }

    void apply(DefinitionChange change) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        image = applied.image();
        applied.delta().queuesDeleted().forEach(queue -> incarnations.remove(queue.name()));
        log.onMetadataChanged(++position, applied.delta());
        unroutable.onChanged(applied.delta(), image);
    }

    /** Installs a snapshot in which the vhost has been replaced, at the position that {@link #replaceVhost} reaches. */
    void skipReplacementOfVhost() {
        position += 2;
        incarnations.clear();
        log.onMetadataChanged(position, DefinitionsDelta.RELOAD);
        unroutable.onChanged(DefinitionsDelta.RELOAD, image);
    }

    void replaceVhost() {
        apply(new DefinitionChange.DeleteVhost(VHOST));
        apply(new DefinitionChange.PutVhost(new VhostDefinition(VHOST, "", List.of())));
    }

    void declare(String queue) {
        QueueName name = new QueueName(VHOST, queue);
        apply(new DefinitionChange.DeclareQueue(new QueueDefinition(name, true, false, false, Map.of()), null));
        incarnations.put(name, position);
    }

    /** Discards messages at the length limit, as the queue's leader. */
    void discard(String queue, int count) {
        OutcomeRecorder recorder = recorder(queue);
        DiscardMeter meter = meters.computeIfAbsent(
                incarnations.get(new QueueName(VHOST, queue)), key -> new DiscardMeter(MessageOutcome.MAXLEN));
        for (int i = 0; i < count; i++) {
            if (meter.mark(millis, PERIOD_MILLIS)) {
                meter.onSampled(recorder.sample(MessageOutcome.MAXLEN, MESSAGE, null, null));
                recorder.track(meter, PERIOD_MILLIS);
            }
        }
        log.poll();
        if (!queue.equals("orders")) {
            recorder.flush(meter);
        }
    }

    /** Deletes a queue with its messages, as its leader. */
    void lose(String queue, MessageOutcome reason, long count) {
        OutcomeRecorder recorder = recorder(queue);
        DefinitionsImage lastImage = image;
        apply(new DefinitionChange.DeleteQueue(new QueueName(VHOST, queue)));
        recorder.retainAfterDeletion(reason, count, lastImage);
    }

    /** Loses a queue whose leader has crashed or is cut off. Returns that leader's late report of its length. */
    LongConsumer loseUncounted(String queue) {
        QueueName name = new QueueName(VHOST, queue);
        OutcomeRecorder recorder = recorder(queue);
        long incarnation = incarnations.get(name);
        DefinitionsImage lastImage = image;
        apply(new DefinitionChange.DeleteQueue(name));
        log.addUncountedLoss(name, incarnation, lastImage);
        return count -> recorder.retainAfterDeletion(MessageOutcome.QUEUE_LOST, count, lastImage);
    }

    private OutcomeRecorder recorder(String queue) {
        QueueName name = new QueueName(VHOST, queue);
        return recorders.computeIfAbsent(incarnations.get(name), key -> registry.newRecorder(name, key));
    }

    void drop() {
        unroutable.add(new ExchangeName(VHOST, "amq.direct"), MESSAGE, Unroutable.LOST);
        log.poll();
    }

    DiscardPage page() {
        return Json.MAPPER.readValue(Json.toBytes(log.pageAfter(0, Long.MAX_VALUE)), DiscardPage.class);
    }

    DiscardTotal onlyTotal() {
        List<DiscardTotal> totals = log.recent().totals();
        if (totals.size() != 1) {
            throw new AssertionError("expected one total, but got " + totals);
        }
        return totals.get(0);
    }

    /** Returns the counts by "type name reason". */
    Map<String, Long> counts() {
        return log.recent().totals().stream()
                .collect(Collectors.toMap(
                        total -> String.join(
                                " ",
                                total.key().type().word(),
                                total.key().name(),
                                total.key().reason().word()),
                        DiscardTotal::count));
    }
}
