package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.runtime.WorkerPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Serves {@link PairRequest}s from another cluster, at most one at a time per client channel. Thread-safe. */
final class PairServer implements AutoCloseable {
    /** The remote cluster matches this exact error message, so it must not change. */
    static final String FLAG_DISABLED_ERROR = "its feature flag " + Feature.STANDBY_VERIFY.flag() + " is disabled";

    private static final int MAX_QUEUED_REQUESTS = 10_000;

    private final LinkServices services;
    private final RemoteClusterStatusCache statuses;
    private final WorkerPool worker = new WorkerPool("replication-checks", 1, MAX_QUEUED_REQUESTS);

    PairServer(LinkServices services, RemoteClusterStatusCache statuses) {
        this.services = services;
        this.statuses = statuses;
    }

    /** Handles a request from another cluster. The stage never fails: errors are encoded in the response. */
    CompletionStage<byte[]> handle(VhostName vhost, byte[] request) {
        return services.store()
                .clusterUpToDate()
                .thenComposeAsync(image -> handle(new QueueInspector(services, image, vhost), request), worker)
                .thenApplyAsync(PairServer::encodeResponse, worker)
                .exceptionally(LinkServer::toRefusal);
    }

    private CompletionStage<Consumer<RecordWriter>> handle(QueueInspector inspector, byte[] bytes) {
        PairRequest request = PairRequest.decode(bytes);
        if (request instanceof PairRequest.Report report) {
            VhostReplicationState localState = inspector.image().definitions().replication(inspector.vhost());
            if (!report.isActive() || localState.pair().isSame(new VhostReplicationState.Pair(report.pairId(), 0))) {
                statuses.put(inspector.vhost(), report, services.clock().nanoTime());
            }
            return CompletableFuture.completedFuture(out -> {});
        } else if (!inspector.isEnabled()) {
            return CompletableFuture.failedFuture(new LinkException(FLAG_DISABLED_ERROR));
        } else if (request instanceof PairRequest.ListQueues list) {
            return CompletableFuture.completedFuture(
                    out -> out.putList(inspector.namesAfter(list.after()), RecordWriter::putShortText));
        } else if (request instanceof PairRequest.Checksum checksum) {
            return inspector
                    .checksums(checksum.queue(), checksum.ids())
                    .thenApply(response -> out -> QueueCopyCodec.write(out, response));
        }
        return inspector
                .consumerPresence()
                .thenApply(presence -> out -> out.putList(presence.entrySet(), (writer, entry) -> {
                    writer.putShortText(entry.getKey());
                    writer.putFlag(entry.getValue());
                }));
    }

    private static byte[] encodeResponse(Consumer<RecordWriter> response) {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(null);
        response.accept(out);
        return out.toByteArray();
    }

    @Override
    public void close() {
        worker.close();
    }
}
