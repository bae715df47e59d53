package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Some frames of one class in one buffer, and the body that those with {@link PeerFrame#HAS_BODY} share. */
@SuppressWarnings("ArrayRecordComponent") // bodies are compared by identity
record Segment(TrafficClass trafficClass, ByteBuf bytes, int payloadBytes, byte @Nullable [] body) {}
