package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.netty.channel.Channel;

/**
 * A connection whose two sides have proved the cluster secret to each other.
 *
 * @param boot of the peer's process
 */
record AuthenticatedConnection(Channel channel, PeerFrameDecoder decoder, NodeName peer, long boot) {}
