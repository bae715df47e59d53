package io.leveret.node.cluster.replication;

import io.leveret.node.journal.ReclaimHandler;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Passes the journal's questions about the storage of a stream to the replica that owns the stream.
 *
 * @param executor the one that opens and closes replicas; a question that runs on it also finds a replica that was
 *     being opened
 */
record ReplicaReclaimHandler(ReplicaRegistry replicas, SerialExecutor executor) implements ReclaimHandler {
    @Override
    public void onReclaimRequest(ReclaimRequest reclaimRequest) {
        executor.execute(() -> {
            LocalReplica replica = replicas.findByStream(reclaimRequest.stream());
            if (replica == null) {
                reclaimRequest.dropStream();
            } else {
                replica.executor().execute(() -> replica.reclaim(reclaimRequest));
            }
        });
    }

    @Override
    public void onRecordsMoved(long stream, long[] oldPositions, long[] newPositions, Runnable onDone) {
        LocalReplica replica = replicas.findByStream(stream);
        if (replica == null) {
            onDone.run();
        } else {
            replica.executor().execute(() -> replica.onRecordsMoved(oldPositions, newPositions, onDone));
        }
    }
}
