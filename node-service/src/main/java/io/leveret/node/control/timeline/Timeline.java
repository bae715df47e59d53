package io.leveret.node.control.timeline;

import io.leveret.model.NodeName;
import io.leveret.model.timeline.ClusterEvent;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelineEntry.Action;
import io.leveret.model.timeline.TimelineEntry.Author;
import io.leveret.model.timeline.TimelineEntry.Result;
import io.leveret.model.timeline.TimelinePage;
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
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the timeline: see docs/operating/timeline.md. It is not in the Raft log, so it also takes entries without a
 * majority, and none of its faults reaches the broker. Any thread. A worker does everything for the threads that must not block.
 * Bound: {@link TimelineLog}, and {@link #WAITING_MAX} tasks.
 */
public final class Timeline implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Timeline.class);
    private static final int WAITING_MAX = 10_000;
    private static final long PUSH_MILLIS_MAX = 1_000;
    private static final long PULL_EVERY_MILLIS = 10_000;
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int ID_BYTES = 16;

    /** @param cluster the id of the cluster, which keeps out the entries of a node that has joined another one */
    public record Dependencies(
            Path file,
            String cluster,
            MetadataStore store,
            PeerControlClient peers,
            NodeClock clock,
            Randomness randomness) {}

    /** The place of an entry in the timeline, which it gets before its action has any effect. */
    public record EntryPosition(long order, long timeMillis) {}

    private final Dependencies with;
    private final MetadataStore store;
    private final TimelineLog log = new TimelineLog();
    private final Queue<Runnable> tasks = new ArrayBlockingQueue<>(WAITING_MAX);
    private final String run;
    private final TimelineFile file;
    private final TimelinePeers peers;
    private final ClusterEventDetector events;
    private final Worker worker;

    // Owned by the worker.
    private long pullMillis;
    private long saveMillis;

    /** Reads the file. The store must not have started. */
    public Timeline(Dependencies with, FaultHandler faults) {
        this.with = with;
        this.store = with.store();
        this.run = newId() + ":";
        this.file = new TimelineFile(with.file(), log);
        this.peers = new TimelinePeers(store, with.peers());
        this.events = new ClusterEventDetector(store.localNode(), store.boot(), log::nextOrder);
        this.pullMillis = nowMillis() + PULL_EVERY_MILLIS;
        this.saveMillis = nowMillis();
        file.load();
        this.worker = Worker.start("timeline", this::step, faults);
        store.addListener(new MetadataObserver());
    }

    public EntryPosition stamp() {
        long time = with.clock().currentTimeMillis();
        return new EntryPosition(log.nextOrder(time), time);
    }

    public String newId() {
        byte[] bytes = new byte[ID_BYTES];
        with.randomness().fill(bytes);
        return UUID.nameUUIDFromBytes(bytes).toString();
    }

    /** Adds an entry, and blocks until the running nodes have it, for a second at most. */
    public void record(TimelineEntry entry) {
        log.add(entry);
        worker.ring();
        try {
            peers.push(with.cluster(), List.of(entry)).get(PUSH_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("a node did not take an entry of the timeline, and will pull it: {}", e.toString());
        } catch (InterruptedException e) {
            Interruption.keep();
        }
    }

    /** Records a change of settings that this node has made by itself. Blocks as {@link #record} does. */
    public void changed(Action action) {
        EntryPosition at = stamp();
        Result done = new Result(Result.DONE, null, null, null);
        record(new TimelineEntry(
                newId(), at.order(), at.timeMillis(), TimelineEntry.SETTINGS, itself(), action, done, List.of()));
    }

    /** Records that this node stops as planned. Blocks as {@link #record} does. */
    public void stopping() {
        record(event(newId(), stamp(), ClusterEvent.STOPPING, store.localNode(), List.of()));
    }

    /** Records an alarm of this node. Never blocks. */
    public void alarm(ClusterEvent kind) {
        long time = with.clock().currentTimeMillis();
        later(() -> {
            EntryPosition at = new EntryPosition(log.nextOrder(time), time);
            share(List.of(event(newId(), at, kind, store.localNode(), List.of())));
        });
    }

    /** Takes the entries of another node. */
    public void take(TimelinePage page) {
        if (page.cluster().equals(with.cluster()) && !page.entries().isEmpty()) {
            page.entries().forEach(log::add);
            worker.ring();
        }
    }

    /** @param cursor the {@link TimelinePage#next} of the page before, or anything else for the first page */
    public TimelinePage after(String cursor) {
        String number = cursor.startsWith(run) ? cursor.substring(run.length()) : "";
        TimelineLog.Slice slice = log.after(number.matches("[0-9]{1,18}") ? Long.parseLong(number) : 0);
        return new TimelinePage(with.cluster(), slice.entries(), run + slice.last(), slice.hasMore());
    }

    public List<TimelineEntry> newestFirst() {
        return log.newestFirst();
    }

    /** The tasks only pile up while the disk hangs, and the other nodes record the same events. */
    private void later(Runnable task) {
        if (tasks.offer(task)) {
            worker.ring();
        }
    }

    /** Runs on the thread that applies the metadata. */
    private final class MetadataObserver implements MetadataListener {
        private ClusterImage last = store.cluster();

        @Override
        public void changed(ClusterDelta delta, ClusterImage image) {
            if (ClusterEventDetector.mayMatter(delta)) {
                ClusterEventDetector.AppliedCommand step = new ClusterEventDetector.AppliedCommand(
                        delta, last, image, with.clock().currentTimeMillis());
                later(() -> follow(step));
            }
            last = image;
        }
    }

    private void follow(ClusterEventDetector.AppliedCommand step) {
        List<ClusterEventDetector.Event> found = events.of(step, nowMillis());
        report(found);
        if (!found.isEmpty()) {
            // This node, or another one, may have been away.
            pullMillis = nowMillis();
        }
    }

    private void report(List<ClusterEventDetector.Event> found) {
        share(found.stream()
                .map(each -> event(
                        each.id(),
                        new EntryPosition(each.order(), each.timeMillis()),
                        each.kind(),
                        each.node(),
                        each.queues()))
                .toList());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a node that misses the push pulls the entries
    private void share(List<TimelineEntry> entries) {
        if (!entries.isEmpty()) {
            entries.forEach(log::add);
            peers.push(with.cluster(), entries);
        }
    }

    private TimelineEntry event(String id, EntryPosition at, ClusterEvent kind, NodeName node, List<QueueSet> queues) {
        return new TimelineEntry(
                id,
                at.order(),
                at.timeMillis(),
                TimelineEntry.CLUSTER,
                itself(),
                new Action(kind.word(), "node", "", node.value()),
                new Result(Result.DONE, null, null, null),
                queues);
    }

    private Author itself() {
        return new Author("", Author.NODE, store.localNode().value());
    }

    private long step() {
        runTasks();
        contained(() -> {
            long now = nowMillis();
            report(events.ended(store.cluster(), now));
            if (now >= pullMillis) {
                pullMillis = now + PULL_EVERY_MILLIS;
                pull();
            }
            if (now >= saveMillis) {
                file.save();
                saveMillis = file.isFailing() ? now + PULL_EVERY_MILLIS : now;
            }
        });
        return events.isCollecting()
                ? BUSY_NANOS
                : Math.max(BUSY_NANOS, TimeUnit.MILLISECONDS.toNanos(pullMillis - nowMillis()));
    }

    /** Before this process is up, its metadata may name nodes that have left long ago. */
    private void pull() {
        ClusterNode own = store.cluster().node(store.localNode());
        if (own != null && own.boot() == store.boot()) {
            peers.pull(this::take);
        }
    }

    private void runTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            contained(task);
        }
    }

    private static void contained(Runnable work) {
        Throwable fault = FaultIsolation.faultOf(work);
        if (fault != null) {
            LOG.error("the timeline may lack an entry, because of an internal error", fault);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(with.clock().nanoTime());
    }

    /** Stores what is left. */
    @Override
    public void close() {
        worker.close();
        runTasks();
        contained(() -> {
            report(events.ended(store.cluster(), Long.MAX_VALUE));
            file.save();
        });
    }
}
