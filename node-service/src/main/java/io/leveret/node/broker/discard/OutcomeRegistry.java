package io.leveret.node.broker.discard;

import io.leveret.model.QueueName;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.discard.DiscardRecord.Subject;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.runtime.NodeClock;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The outcome totals and discard samples of all queues that this node leads. Thread-safe. */
public final class OutcomeRegistry {
    /** Reads for samples reserve no memory, so their size and rate are limited. */
    private static final int MAX_READ_BYTES = 64 << 10;

    private static final int MAX_READS_PER_SECOND = 50;

    private final Supplier<DefinitionsImage> definitions;
    private final NodeClock clock;
    private final DiscardSamples samples;
    private final DiscardLog log;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();
    private final List<LongAdder> totals =
            Stream.of(MessageOutcome.values()).map(outcome -> new LongAdder()).toList();
    private long readSecond;
    private int readCount;

    public OutcomeRegistry(
            Supplier<DefinitionsImage> definitions, NodeClock clock, DiscardSamples samples, DiscardLog log) {
        this.definitions = definitions;
        this.clock = clock;
        this.samples = samples;
        this.log = log;
    }

    /** Returns the count since the broker started, including queues that have since moved or been deleted. */
    public long total(MessageOutcome outcome) {
        return totals.get(outcome.ordinal()).sum();
    }

    /** Returns the store of samples, which the node's exchanges share. */
    public DiscardSamples sampleStore() {
        return samples;
    }

    public DiscardLog log() {
        return log;
    }

    /** Creates the recorder for one leadership of a queue. */
    public OutcomeRecorder newRecorder(QueueName queue, long incarnation) {
        return new QueueRecorder(queue, incarnation);
    }

    private synchronized boolean tryCountRead() {
        long second = TimeUnit.NANOSECONDS.toSeconds(clock.nanoTime());
        if (second != readSecond) {
            readSecond = second;
            readCount = 0;
        }
        return ++readCount <= MAX_READS_PER_SECOND;
    }

    private final class QueueRecorder implements OutcomeRecorder {
        private final QueueName queue;
        private final long incarnation;
        private final long position = log.position();
        /** Avoids matching policies for each sample. Weak, so that idle queues do not retain old definitions. */
        private @Nullable WeakReference<CauseResolver> cachedResolver;

        QueueRecorder(QueueName queue, long incarnation) {
            this.queue = queue;
            this.incarnation = incarnation;
        }

        @Override
        public void addToTotal(MessageOutcome outcome, long count) {
            totals.get(outcome.ordinal()).add(count);
        }

        @Override
        public boolean tryAcquireRead(int bytes) {
            return bytes <= MAX_READ_BYTES && tryCountRead();
        }

        @Override
        public DiscardView sample(
                MessageOutcome reason,
                @Nullable Message message,
                @Nullable DiscardCause cause,
                @Nullable String target) {
            DiscardView sample = DiscardSamples.sample(clock.currentTimeMillis(), reason, message, cause, target);
            samples.add(this, sample);
            return sample;
        }

        @Override
        public void clearCache() {
            cachedResolver = null;
        }

        @Override
        public @Nullable DiscardCause findCause(PolicyKey key, @Nullable Message message) {
            return findCause(key, message, definitions.get());
        }

        private @Nullable DiscardCause findCause(PolicyKey key, @Nullable Message message, DefinitionsImage image) {
            CauseResolver resolver = cachedResolver == null ? null : cachedResolver.get();
            if (resolver == null || !resolver.isBasedOn(image)) {
                QueueDefinition definition = image.queue(queue);
                if (definition == null) {
                    return null;
                }
                EffectivePolicy policy = policies.forQueue(image, definition);
                resolver = new CauseResolver(image, queue.vhost(), policy.resolve(definition), policy);
                cachedResolver = new WeakReference<>(resolver);
            }
            return resolver.resolve(key, message);
        }

        @Override
        public List<DiscardView> samples() {
            return samples.get(this);
        }

        @Override
        public void track(DiscardMeter meter, long periodMillis) {
            // The unroutable messages of a delay queue are reported for its exchange.
            if (meter.reason() != MessageOutcome.UNROUTABLE) {
                log.track(meter, () -> {
                    Subject subject = subject(queue.value(), meter.reason(), periodMillis, definitions.get());
                    return new DiscardLog.Source(incarnation, subject, position, this::samples);
                });
            }
        }

        private Subject subject(String name, MessageOutcome reason, long periodMillis, DefinitionsImage image) {
            QueueDefinition definition = image.queue(queue);
            boolean isTemporary = definition != null && (definition.isExclusive() || definition.isAutoDelete());
            return new Subject(queue.vhost().value(), name, reason.word(), isTemporary, periodMillis);
        }

        @Override
        public void flush(DiscardMeter meter) {
            log.flush(meter);
        }

        @Override
        public void retainAfterDeletion(MessageOutcome reason, long count, DefinitionsImage lastImage) {
            log.retainAfterDeletion(incarnation, lastImage);
            if (reason == MessageOutcome.QUEUE_LOST) {
                log.withdrawUncountedLoss(queue, incarnation);
            }
            Expectations expectations = new Expectations(lastImage, clock.currentTimeMillis());
            if (count > 0 && !expectations.isSilenced(queue.vhost(), queue.value(), reason)) {
                String property = lastImage.owner(queue) == null ? "auto_delete" : "exclusive";
                DiscardCause cause = switch (reason) {
                    case QUEUE_EXPIRED -> findCause(PolicyKey.EXPIRES, null, lastImage);
                    case QUEUE_AUTO_DELETED -> new DiscardCause(DiscardCause.QUEUE, null, property, null);
                    default -> CauseResolver.ofLoss(lastImage.queue(queue));
                };
                String name = DiscardTotals.nameAfterDeletion(queue.value());
                log.addDeletion(
                        subject(name, reason, QueueSettings.DEFAULT_DIAGNOSIS_PERIOD_MILLIS, lastImage),
                        reason,
                        position,
                        count,
                        DiscardSamples.sample(clock.currentTimeMillis(), reason, null, cause, null));
            }
        }

        @Override
        public void close() {
            samples.remove(this);
        }
    }
}
