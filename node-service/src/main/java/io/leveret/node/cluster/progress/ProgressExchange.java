package io.leveret.node.cluster.progress;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.server.ConditionLog;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.AppliedEntry;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.MetadataListener;
import io.leveret.node.cluster.peer.PeerLink;
import io.leveret.node.cluster.peer.PeerListener;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.raft.AppliedLog;
import io.leveret.node.cluster.raft.RatisMetadataStore;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.runtime.Worker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects rolled-back data directories by exchanging {@link ProgressMark}s with the peers, and comparing this node's
 * applied metadata log with theirs. A round queries all members. It runs after a metadata change, on a new link, on a
 * clean shutdown, and otherwise every few seconds. An idle node writes nothing.
 *
 * <p>Runs on its own thread, because a mark must be on disk before it is sent. At most one round is in flight. The
 * nodes run their rounds together ({@link RoundSchedule}), so that one write of a new mark serves all peers.
 */
public final class ProgressExchange implements PeerListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressExchange.class);

    /** While the metadata changes, the log is polled at this interval, which saves a wake-up per change. */
    private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    /** A pause of half a second ends a burst. Polling can make it appear shorter by one interval. */
    private static final long BURST_GAP_NANOS = Duration.ofMillis(500).toNanos() - SAMPLE_INTERVAL_NANOS;
    /** Maximum time that a request for a new mark waits for those of the other peers. */
    private static final long MARK_LINGER_NANOS = Duration.ofMillis(25).toNanos();

    private static final long RESPONSE_TIMEOUT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int MAX_UNCONFIRMED = 64;

    private final RatisMetadataStore store;
    private final ConditionLog saveFailure = new ConditionLog(LOG);
    private final AppliedLog log;
    private final LongSupplier journalPosition;
    private final Path dataDir;
    private final NodeClock clock;
    private final PeerRequests requests;
    private final boolean wasEnabledAtStart;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    private final CompletableFuture<Set<NodeName>> outvoted = new CompletableFuture<>();
    private volatile @Nullable Worker worker;
    private volatile ProgressFile persisted;
    private volatile boolean hasChanged = true;
    private volatile boolean isPolling;

    private final RoundSchedule schedule = new RoundSchedule();
    private final HistoryComparison comparison = new HistoryComparison();
    private final Map<NodeName, ProgressMark> peerMarks;
    private final List<AppliedEntry> unconfirmed;
    private final List<CompletableFuture<Boolean>> finalRoundWaiters = new ArrayList<>();
    /** Responses that wait for a new mark. A peer has one request in flight at a time. */
    private final List<Runnable> pendingResponses = new ArrayList<>();

    private long pendingSince;
    private int peerCount;
    private ProgressMark localMark;
    private long markedPosition;
    private long markedIndex;
    private long sampledIndex = -1;
    private long sampledAt;
    private boolean isRoundInFlight;
    private boolean isDisputed;

    /** Persists this process's first {@link ProgressMark}. {@code journalPosition} grows with each journal write. */
    public ProgressExchange(
            RatisMetadataStore store,
            LongSupplier journalPosition,
            Path dataDir,
            PeerTransport transport,
            SerialExecutor executor,
            NodeClock clock)
            throws IOException {
        this.store = store;
        this.log = new AppliedLog(store);
        this.journalPosition = journalPosition;
        this.dataDir = dataDir;
        this.clock = clock;
        wasEnabledAtStart = new FeatureFile(dataDir).read().contains(Feature.DISK_RECOVERY.flag());
        persisted = ProgressFile.read(dataDir);
        peerMarks = new HashMap<>(persisted.peerMarks());
        unconfirmed = new ArrayList<>(persisted.unconfirmed());
        localMark = new ProgressMark(store.boot(), 0);
        save();
        requests = PeerRequests.register(transport, PeerServiceId.PROGRESS, executor, this::handleRequest);
        transport.addListener(this);
        MetadataListener listener = (delta, image) -> {
            hasChanged = true;
            if (!isPolling) {
                wakeWorker();
            }
        };
        store.addListener(listener);
    }

    public void start(FaultHandler faultHandler) {
        worker = Worker.start("progress", this::step, faultHandler);
    }

    /** Completes when a majority has applied everything that this node had applied before it started. */
    public CompletionStage<?> whenConfirmed() {
        runOnWorker(schedule::requestRound);
        return confirmed;
    }

    /** Completes with the nodes whose metadata contradicts this node's, if they are a majority. */
    public CompletionStage<Set<NodeName>> whenOutvoted() {
        return outvoted;
    }

    /** Exchanges {@link ProgressMark}s a last time at shutdown. Completes within seconds, once they are stored. */
    public CompletionStage<?> runFinalRound() {
        CompletableFuture<Boolean> completion = new CompletableFuture<>();
        runOnWorker(() -> {
            finalRoundWaiters.add(completion);
            schedule.requestRound();
        });
        return completion;
    }

    @Override
    public void onLinkUp(PeerLink link) {
        runOnWorker(() -> {
            comparison.onLinkUp(link.peer());
            schedule.requestRound();
        });
    }

    @Override
    public void onLinkResumed(PeerLink link) {
        runOnWorker(schedule::requestRound);
    }

    private void runOnWorker(Runnable task) {
        tasks.add(task);
        wakeWorker();
    }

    private void wakeWorker() {
        Worker current = worker;
        if (current != null) {
            current.wakeUp();
        }
    }

    private long step() {
        long now = clock.nanoTime();
        // Cleared first, so that a change is either seen here or wakes the worker.
        isPolling = false;
        if (hasChanged) {
            hasChanged = false;
            isPolling = true;
            schedule.markBusy();
        }
        sampleAppliedEntry(now);
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        if (!isRoundInFlight && schedule.nanosUntilRound(now) <= 0) {
            schedule.onRoundStarted(now);
            startRound();
        }
        if (!pendingResponses.isEmpty()
                && (pendingResponses.size() >= peerCount || now - pendingSince >= MARK_LINGER_NANOS)) {
            advanceMark();
        }
        long delay = isRoundInFlight ? Worker.UNTIL_WOKEN : schedule.nanosUntilRound(now);
        if (!pendingResponses.isEmpty()) {
            delay = Math.min(delay, pendingSince + MARK_LINGER_NANOS - now);
        }
        return isPolling ? Math.min(delay, SAMPLE_INTERVAL_NANOS) : delay;
    }

    /** Samples the last applied log entry for comparison. One per burst suffices: logs diverge only after a pause. */
    private void sampleAppliedEntry(long now) {
        long index = store.lastApplied().index();
        if (index == sampledIndex) {
            return;
        }
        AppliedEntry entry = log.entryAt(index);
        boolean isSameBurst = sampledIndex >= 0 && now - sampledAt < BURST_GAP_NANOS;
        if (entry != null && !unconfirmed.contains(entry)) {
            int last = unconfirmed.size() - 1;
            if (last == MAX_UNCONFIRMED
                    || (isSameBurst && last > 0 && unconfirmed.get(last).index() == sampledIndex)) {
                unconfirmed.remove(last);
            }
            unconfirmed.add(entry);
        }
        sampledIndex = index;
        sampledAt = now;
        schedule.markBusy();
    }

    private void startRound() {
        // A forced boot starts a new cluster generation, so older entries can no longer be compared.
        unconfirmed.removeIf(entry -> entry.generation() != log.generation());
        List<AppliedEntry> entries = List.copyOf(unconfirmed);
        List<CompletableFuture<Boolean>> waiters = List.copyOf(finalRoundWaiters);
        finalRoundWaiters.clear();
        ClusterImage image = store.cluster();
        Set<NodeName> peers = new HashSet<>(store.voters());
        peers.addAll(image.addresses().keySet());
        peers.remove(store.localNode());
        peerCount = peers.size();
        boolean isEnabled = wasEnabledAtStart || image.isEnabled(Feature.DISK_RECOVERY);
        if (!isEnabled || peers.isEmpty()) {
            // A node without a Raft log has no list of voters yet, so its result stays open.
            finishRound(
                    entries,
                    waiters,
                    !isEnabled || !store.voters().isEmpty()
                            ? HistoryComparison.Verdict.CONFIRMED
                            : HistoryComparison.Verdict.OPEN);
            return;
        }
        RecordWriter request = new RecordWriter();
        request.putFlag(!waiters.isEmpty());
        ProgressFile.write(request, entries);
        isRoundInFlight = true;
        comparison.startRound();
        CompletableFuture.allOf(peers.stream()
                        .map(node -> requests.request(
                                        node, ByteBuffer.wrap(request.toByteArray()), RESPONSE_TIMEOUT_NANOS)
                                .thenAccept(response -> runOnWorker(() -> onResponse(node, response)))
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenRun(() -> runOnWorker(
                        () -> finishRound(entries, waiters, comparison.verdict(store.localNode(), store.voters()))));
    }

    private void onResponse(NodeName peer, PeerResponse response) {
        if (response instanceof PeerResponse.Success success) {
            RecordReader in = toReader(success.payload());
            peerMarks.put(peer, ProgressMark.read(in));
            comparison.onResponse(peer, in.getEnum(AppliedEntry.Match.values()));
        }
    }

    private void finishRound(
            List<AppliedEntry> entries, List<CompletableFuture<Boolean>> waiters, HistoryComparison.Verdict verdict) {
        isRoundInFlight = false;
        if (verdict == HistoryComparison.Verdict.CONFIRMED) {
            // Keep the last entry for future comparisons, because the majority that confirmed it may be lost.
            unconfirmed.removeAll(entries.subList(0, Math.max(0, entries.size() - 1)));
            confirmed.complete(true);
        } else if (verdict == HistoryComparison.Verdict.OUTVOTED) {
            outvoted.complete(comparison.contradicting());
        } else {
            schedule.markBusy();
        }
        if (verdict != HistoryComparison.Verdict.OPEN
                && isDisputed != (verdict != HistoryComparison.Verdict.CONFIRMED)) {
            isDisputed = !isDisputed;
            store.suspend(isDisputed);
            if (isDisputed) {
                LOG.error(
                        "the metadata of {} contradicts this node's, because a data directory was"
                                + " restored to an earlier state. This node serves only with a majority that"
                                + " agrees with it: see docs/operating/recovery.md",
                        comparison.contradicting());
            }
        }
        if (store.hasMajority()) {
            peerMarks
                    .keySet()
                    .removeIf(node ->
                            !store.cluster().isMember(node) && !store.voters().contains(node));
        }
        // A single node has no peers to compare with.
        if (!peerMarks.isEmpty()) {
            trySave();
        }
        waiters.forEach(future -> future.complete(true));
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName peer, ByteBuffer request) {
        RecordReader in = toReader(request);
        // A stopping peer gets a fresh ProgressMark, so it can later detect a restore of this node's older disk state.
        boolean isPeerStopping = in.getFlag();
        List<AppliedEntry> peerEntries = ProgressFile.readEntries(in);
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        runOnWorker(() -> {
            AppliedEntry.Match match = log.compare(peerEntries);
            if (match == AppliedEntry.Match.CONTRADICTS
                    && !comparison.contradicting().contains(peer)) {
                comparison.onResponse(peer, match);
                schedule.requestRound();
            }
            long now = clock.nanoTime();
            schedule.onPeerRound(now);
            Runnable respond = () -> {
                RecordWriter out = new RecordWriter();
                persisted.localMark().write(out);
                out.putByte(match.ordinal());
                response.complete(ByteBuffer.wrap(out.toByteArray()));
            };
            if (isPeerStopping) {
                pendingResponses.add(respond);
                advanceMark();
            } else if (markedPosition != journalPosition.getAsLong() || markedIndex != sampledIndex) {
                pendingSince = pendingResponses.isEmpty() ? now : pendingSince;
                pendingResponses.add(respond);
            } else {
                respond.run();
            }
        });
        return response;
    }

    /** Persists a new mark, and then sends the responses that were waiting for it. */
    private void advanceMark() {
        markedPosition = journalPosition.getAsLong();
        markedIndex = sampledIndex;
        localMark = new ProgressMark(localMark.boot(), localMark.count() + 1);
        trySave();
        pendingResponses.forEach(Runnable::run);
        pendingResponses.clear();
    }

    private static RecordReader toReader(ByteBuffer payload) {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        return new RecordReader(bytes);
    }

    private void trySave() {
        try {
            save();
            saveFailure.resolve("the progress of this node and its peers is saved again");
        } catch (IOException e) {
            saveFailure.report(
                    "cannot save the progress of this node and its peers, will retry: {}", Causes.describe(e));
        }
    }

    private void save() throws IOException {
        ProgressFile current = new ProgressFile(localMark, Map.copyOf(peerMarks), List.copyOf(unconfirmed));
        if (!current.equals(persisted)) {
            current.write(dataDir);
            persisted = current;
        }
    }

    @Override
    public void close() {
        Worker current = worker;
        if (current != null) {
            current.close();
        }
    }
}
