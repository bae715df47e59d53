package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.PublishId;

/** Identifies a publishing channel across the cluster. */
public record ChannelKey(int node, long boot, long channel) {
    /** Set in the number of a channel that moves existing messages, so that their deduplication keys are ignored. */
    public static final long BYPASSES_DEDUPLICATION = 1L << 60;

    boolean isDeduplicated() {
        return (channel & BYPASSES_DEDUPLICATION) == 0;
    }

    static ChannelKey of(PublishId publishId) {
        return new ChannelKey(publishId.node(), publishId.boot(), publishId.channel());
    }
}
