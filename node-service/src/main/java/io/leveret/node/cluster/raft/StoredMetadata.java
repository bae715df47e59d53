package io.leveret.node.cluster.raft;

import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.cluster.metadata.ClusterImage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the metadata in a data folder says, whatever the cluster has agreed on since.
 *
 * @param queues by incarnation, also some that were deleted. The journal knows a queue only by that number
 */
public record StoredMetadata(ClusterImage image, Map<Long, QueueDefinition> queues) {
    private static final Logger LOG = LoggerFactory.getLogger(StoredMetadata.class);

    /** That of a folder without metadata. */
    public static final StoredMetadata NONE = of(ClusterImage.EMPTY);

    public static StoredMetadata of(ClusterImage image) {
        Map<Long, QueueDefinition> queues = new HashMap<>();
        image.placements()
                .values()
                .forEach(placement -> queues.computeIfAbsent(
                        placement.incarnation(), key -> image.definitions().queue(placement.queue())));
        return new StoredMetadata(image, queues);
    }

    /** Reads the log of a store that has not started. Messages are kept without it, too, so damage is only logged. */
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

    /** As {@link #read}, with the queues of an earlier snapshot: a node that has left its cluster has deleted its own. */
    public static StoredMetadata readIncludingDeleted(MetadataSettings settings) throws IOException {
        return read(settings).plus(of(StoredLog.readOldestImage(settings.logDirectory())));
    }

    /** With the queues that only the other one knows. */
    public StoredMetadata plus(StoredMetadata other) {
        Map<Long, QueueDefinition> merged = new HashMap<>(other.queues);
        merged.putAll(queues);
        return new StoredMetadata(image, merged);
    }
}
