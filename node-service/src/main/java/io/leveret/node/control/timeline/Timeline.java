package io.leveret.node.control.timeline;

import io.leveret.model.NodeName;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.DroppedMessages;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.model.timeline.TimelineListing;
import io.leveret.model.timeline.TimelinePage;
import io.leveret.model.timeline.TimelineQuery;
import io.leveret.model.timeline.TimelineText;
import io.leveret.node.broker.queue.Removal;
import io.leveret.node.cluster.metadata.ClusterDelta;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.Worker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the timeline, the cluster's audit and event log (see docs/operating/timeline.md). It is not
 * stored in Raft, so it accepts entries without a majority, and its failures never affect the broker. It also needs no
 * feature flag and cannot bloat a snapshot, but a node that dies right after a change leaves no entry for it.
 * Thread-safe. Callers that must not block queue their work for a worker thread, up to {@link #MAX_QUEUED_TASKS} tasks.
 * {@link TimelineLog} limits the number of entries held.
 */
public final class Timeline implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int MAX_QUEUED_TASKS = 10_000;
    private static final long PUSH_TIMEOUT_MILLIS = 1_000;
    private static final long PULL_INTERVAL_MILLIS = 10_000;
    private static final long MIN_STEP_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int ID_BYTES = 16;

    /**
     * @param clusterId the cluster id, used to reject entries from a node that has joined another cluster
     * @param evictionCauses returns why this node last proposed to evict another node's mirrors
     */
    public record Dependencies(
            Path file,
            String clusterId,
            MetadataStore store,
            PeerControlClient peers,
            NodeClock clock,
            Randomness randomness,
            Function<NodeName, String> evictionCauses) {}

    /** The sort key and timestamp of a timeline entry, assigned before the recorded action takes effect. */
    public record Position(long order, long timeMillis) {}

    private final Dependencies deps;
    private final MetadataStore store;
    private final TimelineLog log = new TimelineLog();
    private final Queue<Runnable> tasks = new ArrayBlockingQueue<>(MAX_QUEUED_TASKS);
    private final RemovalCoalescer removals = new RemovalCoalescer();
    private final String cursorPrefix;
    private final TimelineFile file;
    private final TimelinePeers peers;
    private final ClusterEventDetector detector;
    private final Worker worker;

    // Accessed only by the worker thread.
    private long nextPullMillis;
    private long nextSaveMillis;

    /** Loads the timeline file. Must be called before the metadata store starts. */
    public Timeline(Dependencies deps, FaultHandler faultHandler) {
        this.deps = deps;
        this.store = deps.store();
        this.cursorPrefix = newId() + ":";
        this.file = new TimelineFile(deps.file(), log);
        this.peers = new TimelinePeers(store, deps.peers());
        this.detector =
                new ClusterEventDetector(store.localNode(), store.boot(), log::nextOrder, deps.evictionCauses());
        this.nextPullMillis = nowMillis() + PULL_INTERVAL_MILLIS;
        this.nextSaveMillis = nowMillis();
        file.load();
        this.worker = Worker.start("timeline", this::step, faultHandler);
        store.addListener(new MetadataObserver());
    }

    public Position nextPosition() {
        long time = deps.clock().currentTimeMillis();
        return new Position(log.nextOrder(time), time);
    }

    public String newId() {
        byte[] bytes = new byte[ID_BYTES];
        deps.randomness().fill(bytes);
        return UUID.nameUUIDFromBytes(bytes).toString();
    }

    public NodeName localNode() {
        return store.localNode();
    }

    /** Adds an entry, and blocks for up to a second until the running nodes have received it. */
    public void record(TimelineEntry entry) {
        recordAll(List.of(entry));
    }

    /** Like {@link #record}, with one push for all entries. */
    public void recordAll(List<TimelineEntry> entries) {
        if (entries.isEmpty()) {
            return;
        }
        entries.forEach(this::addOwn);
        worker.wakeUp();
        try {
            peers.push(deps.clusterId(), entries).get(PUSH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a node did not take an entry of the timeline, and will pull it: {}", e.toString());
        } catch (InterruptedException e) {
            Interruption.restore();
        }
    }

    /** Records a settings change that this node made automatically. Blocks like {@link #record}. */
    public void recordSettingsChange(Action action) {
        Position position = nextPosition();
        Result result = new Result(Result.DONE, null, null, null);
        record(new TimelineEntry(
                newId(),
                position.order(),
                position.timeMillis(),
                TimelineEntry.SETTINGS,
                localAuthor(),
                action,
                result,
                List.of()));
    }

    /** Records an operation that this node performed automatically. Never blocks. */
    public void recordOperation(Action action, String reason) {
        long time = deps.clock().currentTimeMillis();
        Result result = new Result(Result.DONE, reason, null, null);
        enqueue(() -> addAndPush(List.of(new TimelineEntry(
                newId(),
                log.nextOrder(time),
                time,
                TimelineEntry.OPERATIONS,
                localAuthor(),
                action,
                result,
                List.of()))));
    }

    /** Records a purge or deletion that did not come through the control API. Never blocks. */
    public void recordRemoval(Removal removal, Removal.Requester requester) {
        if (removals.add(removal, requester, nowMillis(), deps.clock().currentTimeMillis())) {
            worker.wakeUp();
        }
    }

    /** Records a planned stop of this node. Blocks like {@link #record}. */
    public void recordStopping() {
        record(toEntry(newId(), nextPosition(), ClusterEvent.STOPPING, store.localNode(), null, List.of()));
    }

    /** Records that a resource alarm on this node was raised or cleared. Never blocks. */
    public void recordAlarm(ClusterEvent kind) {
        recordEvent(kind, store.localNode(), null);
    }

    /** Records an event that does not follow from the metadata. Never blocks. */
    public void recordEvent(ClusterEvent kind, NodeName node, @Nullable String cause) {
        long time = deps.clock().currentTimeMillis();
        enqueue(() -> {
            Position position = new Position(log.nextOrder(time), time);
            addAndPush(List.of(toEntry(newId(), position, kind, node, cause, List.of())));
        });
    }

    /** Merges entries received from another node. */
    public void merge(TimelinePage page) {
        if (page.cluster().equals(deps.clusterId()) && !page.entries().isEmpty()) {
            page.entries().forEach(log::add);
            worker.wakeUp();
        }
    }

    /** Returns the page after a {@link TimelinePage#next} cursor. An unrecognised cursor returns the first page. */
    public TimelinePage pageAfter(String cursor) {
        String sequence = cursor.startsWith(cursorPrefix) ? cursor.substring(cursorPrefix.length()) : "";
        TimelineLog.Slice slice = log.readAfter(sequence.matches("[0-9]{1,18}") ? Long.parseLong(sequence) : 0);
        return new TimelinePage(deps.clusterId(), slice.entries(), cursorPrefix + slice.last(), slice.hasMore());
    }

    /** Returns all entries, newest first. */
    public List<TimelineEntry> entries() {
        return log.newestFirst();
    }

    /** Lists the entries that the parameters of a {@link TimelineQuery} select. */
    public TimelineListing list(Map<String, String> parameters) {
        TimelineQuery query = TimelineQuery.parse(parameters, deps.clock().currentTimeMillis());
        return TimelineListing.of(log.newestFirst(), query);
    }

    /** Queues a task. Drops it if the queue is full (a disk stall), since other nodes record the same events. */
    private void enqueue(Runnable task) {
        if (tasks.offer(task)) {
            worker.wakeUp();
        }
    }

    /** Passes metadata changes to the worker thread. Runs on the thread that applies them, so it must not block. */
    private final class MetadataObserver implements MetadataListener {
        private ClusterImage previousImage = store.cluster();

        @Override
        public void onMetadataChanged(ClusterDelta delta, ClusterImage image) {
            if (ClusterEventDetector.isRelevant(delta)) {
                ClusterEventDetector.AppliedCommand command = new ClusterEventDetector.AppliedCommand(
                        delta, previousImage, image, deps.clock().currentTimeMillis());
                enqueue(() -> processCommand(command));
            }
            previousImage = image;
        }
    }

    private void processCommand(ClusterEventDetector.AppliedCommand command) {
        List<ClusterEventDetector.Event> events = detector.onCommand(command, nowMillis());
        recordEvents(events);
        if (!events.isEmpty()) {
            // Pull now, because this node or another one may have missed entries while it was down.
            nextPullMillis = nowMillis();
        }
    }

    private void recordEvents(List<ClusterEventDetector.Event> events) {
        addAndPush(events.stream()
                .map(event -> toEntry(
                        event.id(),
                        new Position(event.order(), event.timeMillis()),
                        event.kind(),
                        event.node(),
                        event.cause(),
                        event.queues()))
                .toList());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a node that misses the push pulls the entries
    private void addAndPush(List<TimelineEntry> entries) {
        if (!entries.isEmpty()) {
            entries.forEach(this::addOwn);
            peers.push(deps.clusterId(), entries);
        }
    }

    /** Adds an entry that this node has created, and logs it if messages were dropped. */
    private void addOwn(TimelineEntry entry) {
        log.add(entry);
        if (DroppedMessages.of(entry).isPresent()) {
            LOG.info(
                    "{}: {}. {}",
                    TimelineText.author(entry),
                    TimelineText.summary(entry),
                    entry.result().reason());
        }
    }

    private void recordRemovals(long nowMillis) {
        addAndPush(removals.drain(nowMillis).stream()
                .map(item -> new TimelineEntry(
                        newId(),
                        log.nextOrder(item.timeMillis()),
                        item.timeMillis(),
                        item.topic(),
                        new Author(item.user(), item.via(), store.localNode().value()),
                        item.action(),
                        new Result(Result.DONE, item.reason(), null, null),
                        List.of()))
                .toList());
    }

    private TimelineEntry toEntry(
            String id,
            Position position,
            ClusterEvent kind,
            NodeName node,
            @Nullable String cause,
            List<QueueSet> queues) {
        return new TimelineEntry(
                id,
                position.order(),
                position.timeMillis(),
                TimelineEntry.CLUSTER,
                localAuthor(),
                new Action(kind.word(), "node", "", node.value()),
                new Result(Result.DONE, cause, null, null),
                queues);
    }

    private Author localAuthor() {
        return new Author("", Author.NODE, store.localNode().value());
    }

    private long step() {
        runTasks();
        runIsolated(() -> {
            long now = nowMillis();
            recordEvents(detector.drainFinishedBursts(store.cluster(), now));
            recordRemovals(now);
            if (now >= nextPullMillis) {
                nextPullMillis = now + PULL_INTERVAL_MILLIS;
                pull();
            }
            if (now >= nextSaveMillis) {
                file.save();
                nextSaveMillis = file.isFailing() ? now + PULL_INTERVAL_MILLIS : now;
            }
        });
        return detector.isCollecting() || removals.hasSums()
                ? MIN_STEP_DELAY_NANOS
                : Math.max(MIN_STEP_DELAY_NANOS, TimeUnit.MILLISECONDS.toNanos(nextPullMillis - nowMillis()));
    }

    /** Fetches missed entries from peers, but only once this node has rejoined: its member list is stale before. */
    private void pull() {
        ClusterNode localNode = store.cluster().node(store.localNode());
        if (localNode != null && localNode.boot() == store.boot()) {
            peers.pull(this::merge);
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            runIsolated(task);
        }
    }

    private static void runIsolated(Runnable task) {
        Throwable failure = FaultIsolation.runCatching(task);
        if (failure != null) {
            LOG.error("the timeline may lack an entry, because of an internal error", failure);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(deps.clock().nanoTime());
    }

    /** Stops the worker, and saves the pending entries. */
    @Override
    public void close() {
        worker.close();
        runTasks();
        runIsolated(() -> {
            recordEvents(detector.drainFinishedBursts(store.cluster(), Long.MAX_VALUE));
            recordRemovals(Long.MAX_VALUE);
            file.save();
        });
    }
}
