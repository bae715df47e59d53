package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** A buffer of frames of one traffic class. Frames flagged {@link PeerFrame#HAS_BODY} share {@code body}. */
@SuppressWarnings("ArrayRecordComponent") // bodies are compared by identity
record Segment(TrafficClass trafficClass, ByteBuf bytes, int payloadBytes, byte @Nullable [] body) {}
