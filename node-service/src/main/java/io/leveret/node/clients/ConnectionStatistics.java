package io.leveret.node.clients;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a client connection's statistics.
 *
 * @param name {@code host:port -> host:port}, the client first
 * @param userProvidedName the client property {@code connection_name}, or an MQTT client id; otherwise null
 * @param tls null for a connection without TLS
 * @param heartbeatSeconds 0 if heartbeats are disabled
 * @param state running; blocking (there is an alarm, and the next publish will block the connection); blocked (by an
 *     alarm); flow (publishes arrive faster than the queues accept them); or closing
 * @param sendPendingBytes bytes that the socket has not accepted yet
 */
public record ConnectionStatistics(
        String name,
        String protocol,
        String vhost,
        String user,
        String peerHost,
        int peerPort,
        String host,
        int port,
        @Nullable TlsSession tls,
        String authMechanism,
        Map<String, @Nullable Object> clientProperties,
        @Nullable String userProvidedName,
        int channelMax,
        int frameMax,
        int heartbeatSeconds,
        long connectedAtMillis,
        String state,
        int channels,
        long receivedBytes,
        long receivedFrames,
        long sentBytes,
        long sentFrames,
        long sendPendingBytes,
        PublishMemoryUsage memoryUsage) {
    /** The memory that a connection's publishes use, and a state such as "waiting_for_queues" that explains it. */
    public record PublishMemoryUsage(long memoryBytes, String state) {
        static PublishMemoryUsage of(ReadingGate gate, IncomingBodies bodies) {
            PublishWindow window = gate.window();
            String state;
            if (gate.isWaitingForMemory()) {
                state = "waiting_for_memory";
            } else if (bodies.isReceiving()) {
                state = "receiving_body";
            } else if (window.messageCount() > 0) {
                state = window.memory().stalledBytes() > 0 ? "waiting_for_stalled_queue" : "waiting_for_queues";
            } else {
                state = window.memoryBytes() > 0 ? "holding" : "idle";
            }
            return new PublishMemoryUsage(window.memoryBytes(), state);
        }
    }

    /** The parameters that the client sent or negotiated during the handshake. */
    public record NegotiatedParameters(
            String mechanism,
            Map<String, @Nullable Object> clientProperties,
            int channelMax,
            int maxFrameBytes,
            int heartbeatSeconds) {}
}
