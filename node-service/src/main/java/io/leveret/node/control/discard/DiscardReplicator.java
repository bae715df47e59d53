package io.leveret.node.control.discard;

import io.leveret.model.NodeName;
import io.leveret.model.api.PeerOperations;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.cluster.metadata.ClusterNode;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.runtime.FaultHandler;
import io.leveret.node.runtime.FaultIsolation;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Worker;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Once a second, sends the changes of the {@link DiscardLog} to the other nodes and saves them: see
 * docs/internals/discard-log.md. It has its own thread, and its failures never affect the broker. Thread-safe.
 */
public final class DiscardReplicator implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiscardReplicator.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long FLUSH_TIMEOUT_MILLIS = 500;
    private static final int ROUNDS_PER_SWEEP = 10;
    private static final int MAX_SAVED_BYTES_PER_ROUND = 256 << 10;

    private final DiscardLog log;
    private final MetadataStore store;
    private final DiscardFile file;
    private final DiscardPeers peers;
    private @Nullable Worker worker;
    private boolean isClosed;

    // Accessed only by the worker thread.
    private long round;
    private long nextSaveRound;
    private long purgeCount;

    public DiscardReplicator(
            DiscardLog log,
            Path path,
            String clusterId,
            MetadataStore store,
            PeerControlClient client,
            NodeClock clock) {
        this.log = log;
        this.store = store;
        this.file = new DiscardFile(path, clusterId, log, clock);
        this.peers = new DiscardPeers(
                clusterId,
                store.localNode(),
                store.storeId() + "/" + store.boot(),
                log,
                (node, push) -> client.request(
                                store.cluster(), node, "POST", PeerOperations.PUSH_DISCARDS.path(), Json.toBytes(push))
                        .thenApply(PeerControlClient.PeerControlResponse::status));
    }

    /** Loads the file. Must be called as soon as the store has loaded its own snapshot, which would purge the log. */
    public synchronized void start(FaultHandler faultHandler) {
        if (!isClosed) {
            runIsolated(file::load);
            worker = Worker.start("discards", this::step, faultHandler);
        }
    }

    public DiscardLog log() {
        return log;
    }

    /** Merges a peer's page. Returns false if the peer must send it again later. */
    public boolean receive(DiscardPeers.Push push) {
        return peers.receive(push);
    }

    private long step() {
        runIsolated(this::runRound);
        return ROUND_NANOS;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next round repeats a push that has failed
    private void runRound() {
        log.poll();
        if (++round % ROUNDS_PER_SWEEP == 0) {
            log.sweep();
            peers.retain(store.cluster().nodes().keySet());
        }
        peers.push(receivers());
        if (round >= nextSaveRound || purgeCount != log.purgeCount()) {
            purgeCount = log.purgeCount();
            nextSaveRound = round + 1 + file.save() / MAX_SAVED_BYTES_PER_ROUND;
        }
    }

    /** Returns no node until this one has rejoined, because its metadata is stale before. */
    private List<NodeName> receivers() {
        ClusterNode localNode = store.cluster().node(store.localNode());
        return localNode != null && localNode.boot() == store.boot()
                ? store.cluster().otherLiveNodes(store.localNode())
                : List.of();
    }

    /** Sends the latest changes to the running nodes, and blocks for up to a second until they have them. */
    public void flush() {
        // The first attempt may only wait for a page that was already in flight.
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                peers.push(receivers()).get(FLUSH_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("a node has yet to take the recent discards: {}", e.toString());
            } catch (InterruptedException e) {
                Interruption.restore();
            }
        }
    }

    private static void runIsolated(Runnable task) {
        Throwable failure = FaultIsolation.runCatching(task);
        if (failure != null) {
            LOG.error("recent discards may be missing, because of an internal error", failure);
        }
    }

    /** Stops the worker, and saves and sends the last changes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (worker != null) {
            worker.close();
            worker = null;
            runIsolated(() -> {
                log.poll();
                file.save();
                flush();
            });
        }
    }
}
