package io.leveret.node.cluster.progress;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.features.FeatureFile;
import io.leveret.node.cluster.metadata.AppliedEntry;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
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
 * Exchanges marks with the peers, and compares this node's applied metadata with theirs. A round asks all members: after a
 * change of the metadata, for a new link, at a planned stop, and otherwise every few seconds. An idle node writes nothing.
 *
 * <p>It has a thread of its own, because a mark must be on disk before it is shown. Bound: one round at a time.
 */
public final class ProgressExchange implements PeerListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressExchange.class);

    private static final long BUSY_NANOS = Duration.ofMillis(500).toNanos();
    private static final long CALM_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long ANSWER_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int UNCONFIRMED_MAX = 64;

    private final RatisMetadataStore store;
    private final AppliedLog log;
    private final LongSupplier journalPosition;
    private final Path data;
    private final NodeClock clock;
    private final PeerRequests requests;
    private final boolean wasEnabled;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();
    private final CompletableFuture<Set<NodeName>> outvoted = new CompletableFuture<>();
    private volatile @Nullable Worker worker;
    private volatile ProgressFile stored;
    private volatile boolean isUrgent = true;

    private final HistoryComparison comparison = new HistoryComparison();
    private final Map<NodeName, ProgressMark> peers;
    private final List<AppliedEntry> unconfirmed;
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private ProgressMark own;
    private long markedPosition;
    private long markedIndex;
    private long sampledIndex = -1;
    private long sampledAt;
    private long roundAt;
    private boolean isAsking;

    private boolean isHurried;
    private boolean isDisputed;

    /**
     * Stores the first mark of this boot.
     *
     * @param journalPosition rises when the journal has stored something
     * @param data the data folder
     */
    public ProgressExchange(
            RatisMetadataStore store,
            LongSupplier journalPosition,
            Path data,
            PeerTransport transport,
            SerialExecutor executor,
            NodeClock clock)
            throws IOException {
        this.store = store;
        this.log = new AppliedLog(store);
        this.journalPosition = journalPosition;
        this.data = data;
        this.clock = clock;
        wasEnabled = new FeatureFile(data).read().contains(Feature.DISK_RECOVERY.flag());
        stored = ProgressFile.read(data);
        peers = new HashMap<>(stored.peers());
        unconfirmed = new ArrayList<>(stored.unconfirmed());
        own = new ProgressMark(store.boot(), 0);
        roundAt = clock.nanoTime() - CALM_NANOS;
        save();
        requests = PeerRequests.register(transport, PeerServiceId.PROGRESS, executor, this::asked);
        transport.listen(this);
        MetadataListener changes = (delta, image) -> {
            isUrgent = true;
            ring();
        };
        store.addListener(changes);
    }

    public void start(FaultHandler faults) {
        worker = Worker.start("progress", this::step, faults);
    }

    /** Completes when a majority has applied what this node had applied before its start. */
    public CompletionStage<?> confirmed() {
        inside(() -> isHurried = true);
        return confirmed;
    }

    /** Completes with the nodes whose metadata contradicts this node's, if they are a majority. */
    public CompletionStage<Set<NodeName>> outvoted() {
        return outvoted;
    }

    /** The node stops. Completes within seconds, when new marks of the peers are stored. */
    public CompletionStage<?> lastRound() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        inside(() -> {
            waiting.add(done);
            isHurried = true;
        });
        return done;
    }

    @Override
    public void linkUp(PeerLink link) {
        inside(() -> {
            comparison.linked(link.peer());
            isHurried = true;
        });
    }

    @Override
    public void resumed(PeerLink link) {
        inside(() -> isHurried = true);
    }

    private void inside(Runnable task) {
        tasks.add(task);
        ring();
    }

    private void ring() {
        Worker running = worker;
        if (running != null) {
            running.ring();
        }
    }

    private long step() {
        long now = clock.nanoTime();
        sample(now);
        for (Runnable each = tasks.poll(); each != null; each = tasks.poll()) {
            each.run();
        }
        if (isAsking) {
            return Worker.UNTIL_RUNG;
        }
        long wait = isHurried ? 0 : roundAt + (isUrgent ? BUSY_NANOS : CALM_NANOS) - now;
        if (wait <= 0) {
            roundAt = now;
            isUrgent = false;
            isHurried = false;
            ask();
        }
        return wait;
    }

    /**
     * Notes the last applied entry. A node can get another history only after a pause, so of entries that follow each other
     * closely the last one is enough.
     */
    private void sample(long now) {
        long index = store.applied().index();
        if (index == sampledIndex) {
            return;
        }
        AppliedEntry entry = log.at(index);
        boolean isClose = sampledIndex >= 0 && now - sampledAt < BUSY_NANOS;
        if (entry != null && !unconfirmed.contains(entry)) {
            int last = unconfirmed.size() - 1;
            if (last == UNCONFIRMED_MAX
                    || (isClose && last > 0 && unconfirmed.get(last).index() == sampledIndex)) {
                unconfirmed.remove(last);
            }
            unconfirmed.add(entry);
        }
        sampledIndex = index;
        sampledAt = now;
        isUrgent = true;
    }

    private void ask() {
        // A forced start begins a new history.
        unconfirmed.removeIf(each -> each.generation() != log.generation());
        List<AppliedEntry> entries = List.copyOf(unconfirmed);
        List<CompletableFuture<Boolean>> served = List.copyOf(waiting);
        waiting.clear();
        ClusterImage image = store.cluster();
        Set<NodeName> others = new HashSet<>(store.voters());
        others.addAll(image.addresses().keySet());
        others.remove(store.localNode());
        boolean isEnabled = wasEnabled || new FeatureFlags(image).isEnabled(Feature.DISK_RECOVERY);
        if (!isEnabled || others.isEmpty()) {
            // Without a log the voters are not known yet.
            ended(
                    entries,
                    served,
                    !isEnabled || !store.voters().isEmpty()
                            ? HistoryComparison.Verdict.CONFIRMED
                            : HistoryComparison.Verdict.OPEN);
            return;
        }
        RecordWriter question = new RecordWriter();
        question.putFlag(!served.isEmpty());
        ProgressFile.write(question, entries);
        isAsking = true;
        comparison.newRound();
        CompletableFuture.allOf(others.stream()
                        .map(each -> requests.ask(each, ByteBuffer.wrap(question.toByteArray()), ANSWER_NANOS)
                                .thenAccept(answer -> inside(() -> answered(each, answer)))
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenRun(() ->
                        inside(() -> ended(entries, served, comparison.verdict(store.localNode(), store.voters()))));
    }

    private void answered(NodeName peer, PeerResponse answer) {
        if (answer instanceof PeerResponse.Success answered) {
            RecordReader in = reader(answered.payload());
            peers.put(peer, ProgressMark.read(in));
            comparison.answered(peer, in.getConstant(AppliedEntry.Match.values()));
        }
    }

    private void ended(
            List<AppliedEntry> entries, List<CompletableFuture<Boolean>> served, HistoryComparison.Verdict verdict) {
        isAsking = false;
        if (verdict == HistoryComparison.Verdict.CONFIRMED) {
            // The last one stays: the majority of today may be gone tomorrow.
            unconfirmed.removeAll(entries.subList(0, Math.max(0, entries.size() - 1)));
            confirmed.complete(true);
        } else if (verdict == HistoryComparison.Verdict.OUTVOTED) {
            outvoted.complete(comparison.contradicting());
        } else {
            isUrgent = true;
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
            peers.keySet()
                    .removeIf(each ->
                            !store.cluster().isMember(each) && !store.voters().contains(each));
        }
        // A node that is alone has nobody to compare with.
        if (!peers.isEmpty()) {
            trySave();
        }
        served.forEach(each -> each.complete(true));
    }

    private CompletionStage<ByteBuffer> asked(NodeName peer, ByteBuffer question) {
        RecordReader in = reader(question);
        // The peer stops. A new mark tells each snapshot that was taken before.
        boolean isLast = in.getFlag();
        List<AppliedEntry> theirs = ProgressFile.entries(in);
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        inside(() -> {
            AppliedEntry.Match match = log.compare(theirs);
            if (match == AppliedEntry.Match.CONTRADICTS
                    && !comparison.contradicting().contains(peer)) {
                comparison.answered(peer, match);
                isHurried = true;
            }
            if (isLast || markedPosition != journalPosition.getAsLong() || markedIndex != sampledIndex) {
                markedPosition = journalPosition.getAsLong();
                markedIndex = sampledIndex;
                own = new ProgressMark(own.boot(), own.count() + 1);
                trySave();
            }
            RecordWriter out = new RecordWriter();
            stored.own().write(out);
            out.putByte(match.ordinal());
            answer.complete(ByteBuffer.wrap(out.toByteArray()));
        });
        return answer;
    }

    private static RecordReader reader(ByteBuffer payload) {
        byte[] bytes = new byte[payload.remaining()];
        payload.get(bytes);
        return new RecordReader(bytes);
    }

    private void trySave() {
        try {
            save();
        } catch (IOException e) {
            LOG.warn("cannot save the progress of this node and its peers, will retry: {}", Causes.describe(e));
        }
    }

    private void save() throws IOException {
        ProgressFile now = new ProgressFile(own, Map.copyOf(peers), List.copyOf(unconfirmed));
        if (!now.equals(stored)) {
            now.write(data);
            stored = now;
        }
    }

    @Override
    public void close() {
        Worker running = worker;
        if (running != null) {
            running.close();
        }
    }
}
