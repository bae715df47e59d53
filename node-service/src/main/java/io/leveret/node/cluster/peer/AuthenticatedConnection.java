package io.leveret.node.cluster.peer;

import io.leveret.model.NodeName;
import io.netty.channel.Channel;

/** A connection to one boot of a peer, on which both sides have proved that they have the cluster secret. */
record AuthenticatedConnection(Channel channel, PeerFrameDecoder decoder, NodeName peer, long boot) {}
