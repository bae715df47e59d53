package io.leveret.node.cluster.raft;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata stored in a data directory, which may be older than the cluster's. The queue definitions include some
 * deleted ones, and are keyed by incarnation because the journal identifies queues only by that.
 */
public record StoredMetadata(ClusterImage image, Map<Long, QueueDefinition> queues) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMetadata.class);

    public static final StoredMetadata NONE = of(ClusterImage.EMPTY);

    public static StoredMetadata of(ClusterImage image) {
        Map<Long, QueueDefinition> queues = new HashMap<>();
        image.placements()
                .values()
                .forEach(placement -> queues.computeIfAbsent(
                        placement.incarnation(), key -> image.definitions().queue(placement.queue())));
        return new StoredMetadata(image, queues);
    }

    /** Reads the log of a closed store. Corruption is only logged, since the messages are kept regardless. */
    public static StoredMetadata read(MetadataSettings settings) {
        Map<Long, QueueDefinition> queues = new HashMap<>();
        try {
            ClusterImage lastImage = StoredLog.replay(settings.logDirectory(), (delta, image) -> {
                if (delta.isReload()) {
                    queues.putAll(of(image).queues);
                }
                delta.placements()
                        .forEach(change -> queues.computeIfAbsent(
                                change.incarnation(), key -> image.definitions().queue(change.queue())));
            });
            return new StoredMetadata(lastImage, queues);
        } catch (IOException e) {
            LOG.warn("cannot read the queue names from the metadata in this data directory: {}", e.getMessage());
            return NONE;
        }
    }

    /** Like {@link #read}, but adds the oldest snapshot's queues, because leaving a cluster deletes a node's queues. */
    public static StoredMetadata readIncludingDeleted(MetadataSettings settings) throws IOException {
        return read(settings).plus(of(StoredLog.readOldestImage(settings.logDirectory())));
    }

    /** Returns a copy that also contains the queues of {@code other}. */
    public StoredMetadata plus(StoredMetadata other) {
        Map<Long, QueueDefinition> merged = new HashMap<>(other.queues);
        merged.putAll(queues);
        return new StoredMetadata(image, merged);
    }
}
