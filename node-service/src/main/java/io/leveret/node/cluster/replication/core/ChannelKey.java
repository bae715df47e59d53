package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.PublishId;

/** A publishing channel, as it appears in the origins of its messages. */
public record ChannelKey(int node, long boot, long channel) {
    static ChannelKey of(PublishId publishId) {
        return new ChannelKey(publishId.node(), publishId.boot(), publishId.channel());
    }
}
