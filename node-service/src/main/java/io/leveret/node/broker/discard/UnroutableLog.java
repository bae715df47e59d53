package io.leveret.node.broker.discard;

import io.leveret.model.ExchangeName;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.ExchangeOutcomes;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DefinitionsListener;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Unroutable;
import io.leveret.node.runtime.NodeClock;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Counts and samples the messages that this node could not route, by the exchange to which they were published.
 * Thread-safe. Holds at most one entry per existing exchange.
 */
public final class UnroutableLog implements DefinitionsListener {
    private static final long PERIOD_MILLIS = QueueSettings.DEFAULT_DIAGNOSIS_PERIOD_MILLIS;

    private final Supplier<DefinitionsImage> definitions;
    private final NodeClock clock;
    private final DiscardSamples samples;
    private final DiscardLog log;
    private final long sinceMillis;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();
    private final Map<ExchangeName, ExchangeEntry> entries = new ConcurrentHashMap<>();
    private final LongAdder totalDropped = new LongAdder();
    private final LongAdder totalReturned = new LongAdder();

    /** The caller must register the log as a listener of the definitions. */
    public UnroutableLog(Supplier<DefinitionsImage> definitions, NodeClock clock, OutcomeRegistry outcomes) {
        this.definitions = definitions;
        this.clock = clock;
        this.samples = outcomes.sampleStore();
        this.log = outcomes.log();
        this.sinceMillis = clock.currentTimeMillis();
    }

    /** Records a message that reached no queue. */
    public void add(ExchangeName exchange, Message message, Unroutable fate) {
        (fate == Unroutable.RETURNED ? totalReturned : totalDropped).increment();
        ExchangeEntry entry = entries.get(exchange);
        if (entry == null) {
            entry = entries.computeIfAbsent(exchange, name -> new ExchangeEntry());
            // Check after the insertion, which a concurrent deletion could otherwise miss.
            if (definitions.get().exchange(exchange) == null) {
                remove(exchange);
                return;
            }
        }
        entry.add(exchange, message, fate);
    }

    @Override
    public void onChanged(DefinitionsDelta delta, DefinitionsImage image) {
        delta.exchangesDeleted().forEach(exchange -> remove(exchange.name()));
        if (delta.isReload() || !delta.vhostsDeleted().isEmpty()) {
            entries.keySet().stream()
                    .filter(name -> image.exchange(name) == null
                            || delta.vhostsDeleted().contains(name.vhost()))
                    .forEach(this::remove);
        }
        if (delta.isReload()) {
            entries.values().forEach(ExchangeEntry::onReload);
        }
    }

    private void remove(ExchangeName exchange) {
        ExchangeEntry entry = entries.remove(exchange);
        if (entry != null) {
            samples.remove(entry);
            samples.remove(entry.unwantedMeter);
        }
    }

    /** Returns the sums over all exchanges, including deleted ones. */
    public ExchangeOutcomes totals() {
        return new ExchangeOutcomes(sinceMillis, totalDropped.sum(), totalReturned.sum(), List.of());
    }

    /** Returns the exchanges that have had an unroutable message. */
    public List<ExchangeName> exchanges() {
        return List.copyOf(entries.keySet());
    }

    public ExchangeOutcomes outcomes(ExchangeName exchange) {
        ExchangeEntry entry = entries.get(exchange);
        return entry == null ? new ExchangeOutcomes(sinceMillis, 0, 0, List.of()) : entry.outcomes();
    }

    public List<DiscardView> samples(ExchangeName exchange) {
        ExchangeEntry entry = entries.get(exchange);
        return entry == null
                ? List.of()
                : DiscardSamples.newestFirst(
                        Stream.concat(samples.get(entry).stream(), samples.get(entry.unwantedMeter).stream()));
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    private final class ExchangeEntry {
        private final DiscardMeter returnMeter = new DiscardMeter(MessageOutcome.RETURNED);
        /** Owns its samples, so that a busy topic without subscribers does not evict those of lost messages. */
        private final DiscardMeter unwantedMeter = new DiscardMeter(MessageOutcome.UNROUTABLE);

        private WeakReference<CauseResolver> cachedResolver = new WeakReference<>(null);
        private DiscardMeter dropMeter = new DiscardMeter(MessageOutcome.UNROUTABLE);
        private long position = log.position();
        private long dropped;
        private long returned;

        synchronized void add(ExchangeName exchange, Message message, Unroutable fate) {
            boolean isReturned = fate == Unroutable.RETURNED;
            dropped += isReturned ? 0 : 1;
            returned += isReturned ? 1 : 0;
            DiscardMeter meter = switch (fate) {
                case RETURNED -> returnMeter;
                case LOST -> dropMeter;
                case UNWANTED -> unwantedMeter;
            };
            if (meter.mark(now(), PERIOD_MILLIS)) {
                DiscardView sample = DiscardSamples.sample(
                        clock.currentTimeMillis(), meter.reason(), message, findCause(exchange), null);
                meter.onSampled(sample);
                samples.add(fate == Unroutable.UNWANTED ? unwantedMeter : this, sample);
                if (fate == Unroutable.LOST) {
                    log.track(meter, () -> source(exchange));
                }
            }
        }

        private DiscardLog.Source source(ExchangeName exchange) {
            DiscardRecord.Subject subject = new DiscardRecord.Subject(
                    exchange.vhost().value(), exchange.value(), MessageOutcome.UNROUTABLE.word(), false, PERIOD_MILLIS);
            return new DiscardLog.Source(DiscardRecord.Id.EXCHANGE, subject, position, () -> samples.get(this));
        }

        /** Starts a new count, because a snapshot may have replaced the exchange with another of the same name. */
        synchronized void onReload() {
            log.untrack(dropMeter);
            dropMeter = new DiscardMeter(MessageOutcome.UNROUTABLE);
            position = log.position();
            samples.remove(this);
        }

        private @Nullable DiscardCause findCause(ExchangeName exchange) {
            DefinitionsImage image = definitions.get();
            CauseResolver resolver = cachedResolver.get();
            if (resolver == null || !resolver.isBasedOn(image)) {
                ExchangeDefinition definition = image.exchange(exchange);
                // The default exchange cannot have an alternate exchange.
                if (definition == null || exchange.value().isEmpty()) {
                    return null;
                }
                EffectivePolicy policy = policies.forExchange(image, exchange);
                resolver = new CauseResolver(image, exchange.vhost(), policy.resolve(definition), policy);
                cachedResolver = new WeakReference<>(resolver);
            }
            return resolver.resolve(PolicyKey.ALTERNATE_EXCHANGE, null);
        }

        synchronized ExchangeOutcomes outcomes() {
            return new ExchangeOutcomes(sinceMillis, dropped, returned, List.of());
        }
    }
}
