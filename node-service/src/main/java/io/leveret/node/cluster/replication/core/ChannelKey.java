package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.PublishId;

/** Identifies a publishing channel across the cluster. */
public record ChannelKey(int node, long boot, long channel) {
    static ChannelKey of(PublishId publishId) {
        return new ChannelKey(publishId.node(), publishId.boot(), publishId.channel());
    }
}
