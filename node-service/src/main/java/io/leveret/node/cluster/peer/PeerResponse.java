package io.leveret.node.cluster.peer;

import java.nio.ByteBuffer;

/** The outcome of a request to a peer. */
public sealed interface PeerResponse {
    record Success(ByteBuffer payload) implements PeerResponse {}

    /** The peer's handler refused the request. */
    record Refused(String reason) implements PeerResponse {}

    /** There was no link. The request was not sent and has no effect. */
    record NotSent() implements PeerResponse {}

    /** The request timed out, or the link closed. It may have taken effect, or may still do so. */
    record Unknown(String reason) implements PeerResponse {}
}
