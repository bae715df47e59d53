package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.runtime.WorkerPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Answers a {@link PairRequest}. Any thread. Bound: one request for each channel of an administrator. */
final class PairServer implements AutoCloseable {
    /** The other cluster recognises this text. */
    static final String FLAG_IS_OFF = "its feature flag " + Feature.STANDBY_VERIFY.flag() + " is disabled";

    private static final int WAITING_MAX = 10_000;

    private final LinkServices node;
    private final RemoteClusterStatusCache sightings;
    private final WorkerPool worker = new WorkerPool("replication-checks", 1, WAITING_MAX);

    PairServer(LinkServices node, RemoteClusterStatusCache sightings) {
        this.node = node;
        this.sightings = sightings;
    }

    /** The stage does not fail: a refusal is an answer. */
    CompletionStage<byte[]> answer(VhostName vhost, byte[] request) {
        return node.store()
                .clusterUpToDate()
                .thenComposeAsync(image -> answer(new QueueInspector(node, image, vhost), request), worker)
                .thenApplyAsync(PairServer::encoded, worker)
                .exceptionally(LinkServer::refusal);
    }

    private CompletionStage<Consumer<RecordWriter>> answer(QueueInspector queues, byte[] bytes) {
        PairRequest request = PairRequest.decode(bytes);
        if (request instanceof PairRequest.Report report) {
            VhostReplicationState own = queues.image().definitions().replication(queues.vhost());
            if (!report.isActive() || own.pair().isSame(new VhostReplicationState.Pair(report.pair(), 0))) {
                sightings.note(queues.vhost(), report, node.clock().nanoTime());
            }
            return CompletableFuture.completedFuture(out -> {});
        } else if (!queues.isEnabled()) {
            return CompletableFuture.failedFuture(new LinkException(FLAG_IS_OFF));
        } else if (request instanceof PairRequest.ListQueues listed) {
            return CompletableFuture.completedFuture(
                    out -> out.putList(queues.namesAfter(listed.after()), RecordWriter::putShortText));
        } else if (request instanceof PairRequest.Checksum checksum) {
            return queues.checksums(checksum.queue(), checksum.ids())
                    .thenApply(answer -> out -> QueueCopyCodec.write(out, answer));
        }
        return queues.consumed()
                .thenApply(all -> out -> out.putList(all.entrySet(), (to, each) -> {
                    to.putShortText(each.getKey());
                    to.putFlag(each.getValue());
                }));
    }

    private static byte[] encoded(Consumer<RecordWriter> answer) {
        RecordWriter out = new RecordWriter();
        out.putOptionalText(null);
        answer.accept(out);
        return out.toByteArray();
    }

    @Override
    public void close() {
        worker.close();
    }
}
