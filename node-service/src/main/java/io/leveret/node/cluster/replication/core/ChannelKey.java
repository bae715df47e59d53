package io.leveret.node.cluster.replication.core;

import io.leveret.node.broker.message.PublishId;

/** A publishing channel, as it appears in the origins of its messages. */
public record ChannelKey(int node, long boot, long channel) {
    static ChannelKey of(PublishId origin) {
        return new ChannelKey(origin.node(), origin.boot(), origin.channel());
    }
}
