package io.leveret.node.cluster.replication;

import io.leveret.node.journal.ReclaimHandler;
import io.leveret.node.journal.ReclaimRequest;
import io.leveret.node.runtime.SerialExecutor;

/**
 * Routes the journal's reclaim requests to the replica that owns the stream. Lookups run on the executor that opens and
 * closes replicas, so that they cannot miss a replica that is being opened.
 */
record ReplicaReclaimHandler(ReplicaRegistry replicas, SerialExecutor executor) implements ReclaimHandler {
    @Override
    public void onReclaimRequest(ReclaimRequest request) {
        executor.execute(() -> {
            LocalReplica replica = replicas.findByStream(request.stream());
            if (replica == null) {
                request.dropStream();
            } else {
                replica.executor().execute(() -> replica.reclaim(request));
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
