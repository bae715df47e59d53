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
    public void release(ReclaimRequest release) {
        executor.execute(() -> {
            LocalReplica replica = replicas.owner(release.stream());
            if (replica == null) {
                release.forget();
            } else {
                replica.executor().execute(() -> replica.release(release));
            }
        });
    }

    @Override
    public void moved(long stream, long[] from, long[] to, Runnable done) {
        LocalReplica replica = replicas.owner(stream);
        if (replica == null) {
            done.run();
        } else {
            replica.executor().execute(() -> replica.moved(from, to, done));
        }
    }
}
