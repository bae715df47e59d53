package io.leveret.node.cluster.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader;
import io.leveret.node.cluster.replication.leader.KeySnapshots;
import io.leveret.node.runtime.MemoryQuota;
import io.leveret.node.runtime.SerialExecutor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads one snapshot of a vhost's retained messages, wherever their leader is. Owned by the connection's executor. */
final class SnapshotReader implements RetainedReader {
    /** Limits the first pages, which a connection keeps while it delivers its backlog, and its free reservations. */
    private static final int MAX_HELD_BYTES = 4 << 10;

    private final RetainedClient client;
    private final MemoryQuota quota;
    private final VhostName vhost;
    private final SerialExecutor executor;
    private final boolean isSnapshot;
    private KeySnapshots.@Nullable Id snapshot;
    private long reservedBytes;
    private boolean isClosed;

    SnapshotReader(MqttContext context, RetainedClient client, VhostName vhost, SerialExecutor executor) {
        this.client = client;
        this.quota = context.replicas().retainedReaderQuota();
        this.vhost = vhost;
        this.executor = executor;
        this.isSnapshot = context.store().cluster().isEnabled(Feature.MQTT_SESSIONS);
    }

    @Override
    public boolean isSnapshot() {
        return isSnapshot;
    }

    @Override
    public CompletionStage<List<RetainedPage>> open(List<Range> ranges, int maxCount) {
        // In a failover the barrier gives up, and the read may overtake the resends.
        long epoch = client.leaderEpoch(vhost);
        return client.awaitStored()
                .thenComposeAsync(ignored -> read(ranges, maxCount, MAX_HELD_BYTES), executor)
                .thenCompose(pages -> {
                    if (client.leaderEpoch(vhost) == epoch) {
                        return completedFuture(pages);
                    }
                    closeSnapshot();
                    return open(ranges, maxCount);
                });
    }

    @Override
    public CompletionStage<Void> awaitRouting() {
        return client.awaitRouted().thenRunAsync(() -> {}, executor);
    }

    @Override
    public CompletionStage<List<RetainedPage>> read(List<Range> ranges, int maxCount) {
        return read(ranges, maxCount, RetainedClient.PAGE_BYTES);
    }

    private CompletionStage<List<RetainedPage>> read(List<Range> ranges, int maxCount, int maxBytes) {
        if (!isSnapshot) {
            Range range = ranges.get(0);
            MqttRequest.Read request = new MqttRequest.Read(
                    vhost, range.bindingKey(), range.after(), maxCount, Integer.MAX_VALUE, RetainedClient.PAGE_BYTES);
            return client.read(request, executor).thenApply(List::of);
        }
        return client.read(
                new MqttRequest.ReadSnapshot(vhost, snapshot, ranges, maxCount, maxBytes),
                this::onResponse,
                ranges.stream().map(range -> RetainedClient.EMPTY_PAGE).toList(),
                executor);
    }

    private List<RetainedPage> onResponse(RecordReader in) {
        snapshot = RetainedCodec.readSnapshot(in);
        if (isClosed) {
            closeSnapshot();
        }
        return in.getList(RetainedCodec::readPage);
    }

    @Override
    public boolean tryReserve(int bytes) {
        boolean isGranted = !isClosed && quota.tryAcquire(charged(reservedBytes + bytes) - charged(reservedBytes));
        reservedBytes += isGranted ? bytes : 0;
        return isGranted;
    }

    private static long charged(long bytes) {
        return Math.max(0, bytes - MAX_HELD_BYTES);
    }

    @Override
    public void close() {
        isClosed = true;
        quota.release(charged(reservedBytes));
        reservedBytes = 0;
        closeSnapshot();
    }

    private void closeSnapshot() {
        if (snapshot != null) {
            client.closeSnapshot(new MqttRequest.CloseSnapshot(vhost, snapshot), executor);
            snapshot = null;
        }
    }
}
