package io.leveret.node.cluster.peer;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** A buffer of frames of one traffic class, plus the body shared by those with {@link PeerFrame#HAS_BODY}. */
@SuppressWarnings("ArrayRecordComponent") // bodies are compared by identity
record Segment(TrafficClass trafficClass, ByteBuf bytes, int payloadBytes, byte @Nullable [] body) {}
