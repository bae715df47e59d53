package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.netty.channel.Channel;

/** A connection on which both sides have proved that they have the cluster secret, with the peer's boot number. */
record AuthenticatedConnection(Channel channel, PeerFrameDecoder decoder, NodeName peer, long boot) {}
