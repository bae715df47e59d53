package io.leveret.node.cluster.metadata;

import io.leveret.node.runtime.Randomness;
import java.util.Base64;
import java.util.Set;

/**
 * Fences the MQTT connections of a node. Each belongs to an <em>epoch</em>: a task in the metadata, whose random name is never reused. An epoch ends when its node is down or restarts, or when another node releases the task. The routing lease covers these changes, so after a barrier no connection of an ended epoch can route a message.
 */
public final class ConnectionEpochs {
    private static final String PREFIX = "mqtt-epoch:";
    private static final int RANDOM_BYTES = 9;

    private ConnectionEpochs() {}

    public static String newName(Randomness randomness) {
        byte[] bytes = new byte[RANDOM_BYTES];
        randomness.fill(bytes);
        return PREFIX + Base64.getUrlEncoder().encodeToString(bytes);
    }

    public static boolean isEpoch(String task) {
        return task.startsWith(PREFIX);
    }

    public static boolean isActive(ClusterImage image, String epoch) {
        return image.tasks().containsKey(epoch);
    }

    public static Set<String> active(ClusterImage image) {
        return image.tasks().subMap(PREFIX, PREFIX + Character.MAX_VALUE).keySet();
    }

    @SuppressWarnings("ReferenceEquality") // unchanged tasks are the same instance
    public static boolean areSame(ClusterImage before, ClusterImage after) {
        return before.tasks() == after.tasks() || active(before).equals(active(after));
    }
}
