package io.leveret.node.broker.discard;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.view.DiscardCause;
import io.leveret.model.view.DiscardView;
import io.leveret.model.view.MessageOutcome;
import io.leveret.node.broker.definitions.DefinitionsDelta;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Expectations;
import io.leveret.node.broker.definitions.PolicyMatcherCache;
import io.leveret.node.broker.discard.DiscardPage.Omission;
import io.leveret.node.broker.discard.DiscardRecord.Id;
import io.leveret.node.broker.discard.DiscardRecord.Subject;
import io.leveret.node.broker.queue.QueueSettings;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This node's copy of the cluster's recent discards: see docs/internals/discard-log.md. It polls the local meters that
 * are active, and merges the pages of other nodes. Thread-safe, and without I/O. {@link DiscardTable} limits its memory.
 */
public final class DiscardLog implements DiscardHistory {
    private static final int MAX_SAMPLES_PER_RECORD = 3;
    private static final int MAX_DELETIONS = 1_000;
    private static final long OMISSION_PRECISION_MILLIS = 60_000;

    /** Messages that a failure has lost weigh as much as this many that a setting has discarded. */
    private static final long MIN_FAILURE_WEIGHT = 10_000;

    /**
     * What a meter counts.
     *
     * @param position the {@link #position} at which the queue's leadership or the exchange's entry began
     */
    record Source(long incarnation, Subject subject, long position, Supplier<List<DiscardView>> samples) {}

    /** The meter of the messages that were deleted with the queues of one name, and the id of its record. */
    private record DeletionMeter(DiscardMeter meter, Id id) {}

    private final long origin;
    private final Supplier<DefinitionsImage> definitions;
    private final ToLongFunction<QueueName> incarnations;
    private final NodeClock clock;
    private final PolicyMatcherCache policies = new PolicyMatcherCache();
    private final Map<DiscardMeter, Source> activeMeters = new ConcurrentHashMap<>();

    // Guarded by this.
    private final DiscardTable table;
    private final Map<Subject, DeletionMeter> deletionMeters = new HashMap<>();
    private final Map<String, Omission> omissions = new HashMap<>();

    /** The positions at which vhosts and exchanges were deleted, oldest first. Complete after {@link #knownSince}. */
    private final Map<Object, Long> deletions = new LinkedHashMap<>();

    private long knownSince;
    private long lastSerial;
    private volatile long position;
    private volatile long reloadCount;
    private volatile long purgeCount;

    /**
     * @param origin identifies this node and its boot
     * @param incarnations returns a queue's incarnation, or 0 if it does not exist
     */
    public DiscardLog(
            long origin,
            Supplier<DefinitionsImage> definitions,
            ToLongFunction<QueueName> incarnations,
            NodeClock clock,
            long maxBytes) {
        this.origin = origin;
        this.definitions = definitions;
        this.incarnations = incarnations;
        this.clock = clock;
        this.table = new DiscardTable(maxBytes, this::weigh, this::onEvicted);
    }

    /** Returns the metadata position up to which {@link #onMetadataChanged} has been called. */
    long position() {
        return position;
    }

    /** Polls a meter until it is at rest. Must be called whenever it has asked for a sample, or got one. Lock-free. */
    void track(DiscardMeter meter, Supplier<Source> source) {
        if (!activeMeters.containsKey(meter)) {
            activeMeters.put(meter, source.get());
        }
    }

    /** Reads a meter whose samples are about to be freed. */
    void flush(DiscardMeter meter) {
        Source source = activeMeters.remove(meter);
        if (source != null) {
            read(meter, source);
        }
    }

    void untrack(DiscardMeter meter) {
        activeMeters.remove(meter);
    }

    /** Reads the active meters. */
    public void poll() {
        long now = now();
        activeMeters.forEach((meter, source) -> {
            if (meter.isAtRest(now)) {
                activeMeters.remove(meter);
                // A discard just before the removal has found the meter still tracked.
                if (!meter.isAtRest(now)) {
                    activeMeters.putIfAbsent(meter, source);
                }
            }
            read(meter, source);
        });
    }

    private synchronized Id read(DiscardMeter meter, Source source) {
        Id id = new Id(source.incarnation, origin, meter.serial(() -> ++lastSerial));
        DiscardRecord previous = table.get(id);
        DiscardRecord.Reading reading = meter.readChange(id.serial(), previous == null ? 0 : previous.acknowledged());
        if (reading != null) {
            List<DiscardView> samples = source.samples.get().stream()
                    .filter(sample -> sample.reason().equals(source.subject.reason()))
                    .limit(MAX_SAMPLES_PER_RECORD)
                    .toList();
            boolean isDeleted = source.incarnation == Id.DELETIONS;
            add(new DiscardRecord(id, source.subject, reading, samples, 0, isDeleted, source.position));
        }
        return id;
    }

    private synchronized void add(DiscardRecord record) {
        if (!record.hasLapsed(now()) && !isOfDeletedObject(record)) {
            table.merge(record);
        }
    }

    private boolean isOfDeletedObject(DiscardRecord record) {
        VhostName vhost = record.subject().vhostName();
        return isDeletedAfter(vhost, record.position())
                || (record.id().incarnation() == Id.EXCHANGE
                        && isDeletedAfter(
                                new ExchangeName(vhost, record.subject().name()), record.position()));
    }

    private boolean isDeletedAfter(Object name, long earlierPosition) {
        return deletions.getOrDefault(name, 0L) > earlierPosition;
    }

    /** Counts the messages that were deleted with a queue. The sample has the cause. */
    synchronized void addDeletion(
            Subject subject, MessageOutcome reason, long leaderPosition, long count, DiscardView sample) {
        if (isDeletedAfter(subject.vhostName(), leaderPosition)) {
            return;
        }
        DeletionMeter previous = deletionMeters.remove(subject);
        DiscardMeter meter =
                previous == null || table.get(previous.id) == null ? new DiscardMeter(reason) : previous.meter;
        meter.add(count, now(), subject.periodMillis());
        meter.onSampled(sample);
        Id id = read(meter, new Source(Id.DELETIONS, subject, leaderPosition, List::of));
        if (table.get(id) != null) {
            deletionMeters.put(subject, new DeletionMeter(meter, id));
        }
    }

    /** Reports that a queue of {@code lastImage} was lost with an unknown number of messages, unless that is expected. */
    public void addUncountedLoss(QueueName name, long incarnation, DefinitionsImage lastImage) {
        QueueDefinition queue = lastImage.queue(name);
        if (queue != null && Removal.isRecorded(queue) && DiscardTotals.periodMillis(lastImage, queue, policies) > 0) {
            DiscardRecord record = uncountedLoss(name, incarnation, CauseResolver.ofLoss(queue), false);
            if (!isSilenced(record, lastImage)) {
                add(record);
            }
        }
    }

    /** Withdraws {@link #addUncountedLoss} on all nodes, because the leader has survived and counted the messages. */
    void withdrawUncountedLoss(QueueName name, long incarnation) {
        add(uncountedLoss(name, incarnation, null, true));
    }

    private DiscardRecord uncountedLoss(
            QueueName name, long incarnation, @Nullable DiscardCause cause, boolean isWithdrawn) {
        long now = now();
        return new DiscardRecord(
                Id.ofUncountedLoss(incarnation),
                new Subject(
                        name.vhost().value(),
                        name.value(),
                        MessageOutcome.QUEUE_LOST.word(),
                        false,
                        QueueSettings.DEFAULT_DIAGNOSIS_PERIOD_MILLIS),
                new DiscardRecord.Reading(isWithdrawn ? 2 : 1, isWithdrawn ? 0 : 1, 0, now, now, now, now, cause, null),
                List.of(),
                0,
                true,
                position);
    }

    /** Keeps reporting the discards of a deleted queue, unless {@code lastImage} silences them. */
    public synchronized void retainAfterDeletion(long incarnation, DefinitionsImage lastImage) {
        for (DiscardRecord record : table.ofIncarnation(incarnation)) {
            if (record.subject().periodMillis() > 0 && !isSilenced(record, lastImage)) {
                table.merge(record.asDeleted());
            }
        }
    }

    private boolean isSilenced(DiscardRecord record, DefinitionsImage image) {
        Subject subject = record.subject();
        MessageOutcome reason = MessageOutcome.of(subject.reason());
        return reason != null
                && new Expectations(image, clock.currentTimeMillis())
                        .isSilenced(subject.vhostName(), subject.name(), reason);
    }

    /** Returns a positive weight for a loss, and a negative one for what is expected, dealt with or no longer reported. */
    private long weigh(DiscardRecord record) {
        DiscardTotals totals = totals();
        DiscardKey key = totals.keyOf(record);
        if (key == null) {
            return Long.MIN_VALUE;
        }
        Subject subject = record.subject();
        long count = record.reading().count();
        if (subject.periodMillis() == 0
                || Expectations.isIntended(
                        key.name(), key.reason(), record.reading().cause(), subject.isTemporary())
                || (record.isDeleted()
                        ? subject.isTemporary() || record.unacknowledged() == 0
                        : isSilenced(record, totals.image()))) {
            return Long.MIN_VALUE + count;
        }
        boolean isFailure = key.reason() == MessageOutcome.CORRUPT || key.reason() == MessageOutcome.QUEUE_LOST;
        return isFailure ? Math.max(count, MIN_FAILURE_WEIGHT) : count;
    }

    private void onEvicted(DiscardRecord record) {
        DeletionMeter meter = deletionMeters.get(record.subject());
        if (meter != null && meter.id.equals(record.id())) {
            deletionMeters.remove(record.subject());
        }
        if (record.unacknowledged() > 0 && weigh(record) > 0) {
            addOmission(record.subject().vhost(), new Omission(record.reading().lastAt(), position));
        }
    }

    private void addOmission(String vhost, Omission omission) {
        Omission previous = omissions.get(vhost);
        if (previous == null || omission.at() - previous.at() > OMISSION_PRECISION_MILLIS) {
            omissions.put(vhost, omission);
            table.advanceSequence();
        }
    }

    /** Removes the records of deleted vhosts and exchanges. Must be called for each command, in order. */
    public synchronized void onMetadataChanged(long newPosition, DefinitionsDelta delta) {
        position = newPosition;
        boolean hasPurged = false;
        if (delta.isReload()) {
            // A snapshot hides which names were deleted and created again. The other nodes resend what is still valid.
            knownSince = newPosition;
            reloadCount++;
            DiscardTotals totals = totals();
            table.removeIf(table.all(), record -> record.position() < newPosition && !totals.hasQueue(record));
            omissions.clear();
            hasPurged = true;
        }
        delta.vhostsDeleted().forEach(this::onDeleted);
        delta.exchangesDeleted().forEach(exchange -> onDeleted(exchange.name()));
        if (!delta.vhostsDeleted().isEmpty()) {
            hasPurged |= table.removeIf(table.all(), record -> isPurged(record, delta));
            hasPurged |= omissions
                    .entrySet()
                    .removeIf(entry -> entry.getValue().position() < newPosition
                            && delta.vhostsDeleted().contains(new VhostName(entry.getKey())));
        }
        if (!delta.exchangesDeleted().isEmpty()) {
            hasPurged |= table.removeIf(table.ofIncarnation(Id.EXCHANGE), this::isOfDeletedObject);
        }
        purgeCount += hasPurged ? 1 : 0;
    }

    private boolean isPurged(DiscardRecord record, DefinitionsDelta delta) {
        return record.position() < position
                && delta.vhostsDeleted().contains(record.subject().vhostName());
    }

    private void onDeleted(Object name) {
        deletions.remove(name);
        deletions.put(name, position);
        if (deletions.size() > MAX_DELETIONS) {
            Map.Entry<Object, Long> oldest = deletions.entrySet().iterator().next();
            knownSince = Math.max(knownSince, oldest.getValue());
            deletions.remove(oldest.getKey());
        }
    }

    /** Frees what has lapsed, and updates the order of eviction after changes of the definitions. */
    public void sweep() {
        long now = now();
        List<DiscardRecord> records;
        synchronized (this) {
            table.removeIf(table.all(), record -> record.hasLapsed(now));
            deletionMeters.values().removeIf(meter -> table.get(meter.id) == null);
            omissions.values().removeIf(omission -> now - omission.at() > DiscardMeter.RETENTION_MILLIS);
            records = table.all();
        }
        records.forEach(this::reweigh);
    }

    private synchronized void reweigh(DiscardRecord record) {
        table.reweigh(record.id());
    }

    /** Returns the number of the latest change that other nodes need. */
    public synchronized long sequence() {
        return table.sequence();
    }

    /** Increases whenever the log needs all records of the other nodes again. */
    public long reloadCount() {
        return reloadCount;
    }

    /** Increases whenever records were removed that must not be restored from an older file. */
    public long purgeCount() {
        return purgeCount;
    }

    /** Returns the changes after a sequence number, until their size on the heap reaches {@code maxBytes}. */
    public synchronized DiscardPage pageAfter(long sequence, long maxBytes) {
        DiscardTable.Changes changes = table.changesAfter(sequence, maxBytes);
        Map<String, Omission> confirmed = new HashMap<>();
        omissions.forEach((vhost, omission) ->
                confirmed.put(vhost, new Omission(omission.at(), Math.max(position, omission.position()))));
        return new DiscardPage(
                now(),
                changes.records().stream()
                        .map(record -> record.confirmedAt(position))
                        .toList(),
                confirmed,
                changes.last());
    }

    /** Merges another node's page. Returns false if that node must first catch up with the metadata. */
    public boolean merge(DiscardPage page) {
        synchronized (this) {
            if (page.records().stream().anyMatch(record -> record.position() < knownSince)) {
                return false;
            }
        }
        restore(page, 0);
        return true;
    }

    /** Merges a page that was written {@code ageMillis} ago. */
    public void restore(DiscardPage page, long ageMillis) {
        long shift = now() - ageMillis - page.now();
        for (DiscardRecord record : page.records()) {
            add(record.shiftedBy(shift));
        }
        synchronized (this) {
            page.omissions().forEach((vhost, omission) -> {
                long at = omission.at() + shift;
                if (now() - at <= DiscardMeter.RETENTION_MILLIS
                        && !isDeletedAfter(new VhostName(vhost), omission.position())) {
                    addOmission(vhost, new Omission(at, omission.position()));
                }
            });
        }
    }

    /** Acknowledges the discards that this node knows of. Returns false if no key matches. */
    public boolean acknowledge(Predicate<DiscardKey> filter) {
        boolean hasMatch = false;
        for (Map.Entry<DiscardKey, List<DiscardRecord>> group :
                group(totals(), record -> true).entrySet()) {
            if (filter.test(group.getKey())) {
                hasMatch = true;
                group.getValue().forEach(this::acknowledge);
            }
        }
        return hasMatch;
    }

    private synchronized void acknowledge(DiscardRecord record) {
        if (table.get(record.id()) != null) {
            table.merge(record.asAcknowledged());
        }
    }

    @Override
    public Snapshot recent() {
        return snapshot(record -> true);
    }

    /** Returns only what this node has counted since its start, for a node of release 1.3.0 that adds up the nodes. */
    public Snapshot recentOfThisNode() {
        return snapshot(record -> record.id().origin() == origin);
    }

    private Snapshot snapshot(Predicate<DiscardRecord> filter) {
        DiscardTotals totals = totals();
        List<DiscardTotal> sums = new ArrayList<>();
        group(totals, filter).forEach((key, records) -> sums.add(totals.sum(key, records, policies)));
        return new Snapshot(sums, incompleteVhosts());
    }

    private synchronized Set<VhostName> incompleteVhosts() {
        return omissions.keySet().stream().map(VhostName::new).collect(Collectors.toSet());
    }

    private Map<DiscardKey, List<DiscardRecord>> group(DiscardTotals totals, Predicate<DiscardRecord> filter) {
        poll();
        Map<DiscardKey, List<DiscardRecord>> groups = new HashMap<>();
        for (DiscardRecord record : records(null)) {
            DiscardKey key = filter.test(record) ? totals.keyOf(record) : null;
            if (key != null) {
                groups.computeIfAbsent(key, ignored -> new ArrayList<>()).add(record);
            }
        }
        return groups;
    }

    private synchronized List<DiscardRecord> records(@Nullable Long incarnation) {
        return incarnation == null ? table.all() : table.ofIncarnation(incarnation);
    }

    /** Returns the samples of all leaders of a queue, in any order. */
    public List<DiscardView> samples(QueueName queue) {
        return samples(incarnations.applyAsLong(queue), queue.vhost(), queue.value());
    }

    /** Returns the samples of an exchange from all nodes, in any order. */
    public List<DiscardView> samples(ExchangeName exchange) {
        return samples(Id.EXCHANGE, exchange.vhost(), exchange.value());
    }

    private List<DiscardView> samples(long incarnation, VhostName vhost, String name) {
        return records(incarnation).stream()
                .filter(record -> record.subject().vhost().equals(vhost.value())
                        && record.subject().name().equals(name))
                .flatMap(record -> record.samples().stream())
                .toList();
    }

    private DiscardTotals totals() {
        return new DiscardTotals(definitions.get(), incarnations, now(), clock.currentTimeMillis());
    }

    private long now() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
