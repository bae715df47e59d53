package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client connection. Its statistics are briefly absent after it opens.
 *
 * @param state {@code starting}, {@code running}, {@code blocking}, {@code blocked}, {@code flow} or {@code closing}
 * @param tlsProtocol such as {@code tlsv1.3}; like the other TLS fields, empty without TLS
 * @param peerSubject the client certificate's subject; like the issuer and validity, empty without TLS, and null
 *     without a certificate
 * @param connectedAt milliseconds since the epoch
 * @param timeout the negotiated heartbeat, in seconds
 * @param publishMemory the bytes of message memory held by this connection's pending publishes and transactions
 * @param publishState why the connection holds or is waiting for that memory, such as {@code receiving_body}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConnectionView(
        String name,
        String node,
        String vhost,
        String user,
        @JsonProperty("user_who_performed_action") String openedBy,
        String state,
        String type,
        String protocol,
        @JsonProperty("auth_mechanism") String authMechanism,
        @JsonProperty("host") String host,
        int port,
        @JsonProperty("peer_host") String peerHost,
        @JsonProperty("peer_port") int peerPort,
        @JsonProperty("ssl") boolean isTls,
        @JsonProperty("ssl_protocol") String tlsProtocol,
        @JsonProperty("ssl_key_exchange") String tlsKeyExchange,
        @JsonProperty("ssl_cipher") String tlsCipher,
        @JsonProperty("ssl_hash") String tlsHash,

        @JsonProperty("peer_cert_subject") @JsonInclude @Nullable
        String peerSubject,

        @JsonProperty("peer_cert_issuer") @JsonInclude @Nullable
        String peerIssuer,

        @JsonProperty("peer_cert_validity") @JsonInclude @Nullable
        String peerValidity,

        int channels,
        @JsonProperty("channel_max") int channelMax,
        @JsonProperty("frame_max") int frameMax,
        int timeout,
        @JsonProperty("connected_at") long connectedAt,
        @JsonProperty("client_properties") Map<String, Object> clientProperties,
        @JsonProperty("user_provided_name") @Nullable String userProvidedName,
        @JsonProperty("recv_oct") @Nullable Long bytesReceived,
        @JsonProperty("recv_oct_details") @Nullable Rate bytesReceivedRate,
        @JsonProperty("recv_cnt") @Nullable Long framesReceived,
        @JsonProperty("send_oct") @Nullable Long bytesSent,
        @JsonProperty("send_oct_details") @Nullable Rate bytesSentRate,
        @JsonProperty("send_cnt") @Nullable Long framesSent,
        @JsonProperty("send_pend") @Nullable Long sendPending,
        @JsonProperty("publish_memory") @Nullable Long publishMemory,
        @JsonProperty("publish_state") @Nullable String publishState)
        implements Named {
    /** Constructor for compatibility with release 1.1, without the publish fields. */
    public ConnectionView(
            String name,
            String node,
            String vhost,
            String user,
            String openedBy,
            String state,
            String type,
            String protocol,
            String authMechanism,
            String host,
            int port,
            String peerHost,
            int peerPort,
            boolean isTls,
            String tlsProtocol,
            String tlsKeyExchange,
            String tlsCipher,
            String tlsHash,
            @Nullable String peerSubject,
            @Nullable String peerIssuer,
            @Nullable String peerValidity,
            int channels,
            int channelMax,
            int frameMax,
            int timeout,
            long connectedAt,
            Map<String, Object> clientProperties,
            @Nullable String userProvidedName,
            @Nullable Long bytesReceived,
            @Nullable Rate bytesReceivedRate,
            @Nullable Long framesReceived,
            @Nullable Long bytesSent,
            @Nullable Rate bytesSentRate,
            @Nullable Long framesSent,
            @Nullable Long sendPending) {
        this(
                name,
                node,
                vhost,
                user,
                openedBy,
                state,
                type,
                protocol,
                authMechanism,
                host,
                port,
                peerHost,
                peerPort,
                isTls,
                tlsProtocol,
                tlsKeyExchange,
                tlsCipher,
                tlsHash,
                peerSubject,
                peerIssuer,
                peerValidity,
                channels,
                channelMax,
                frameMax,
                timeout,
                connectedAt,
                clientProperties,
                userProvidedName,
                bytesReceived,
                bytesReceivedRate,
                framesReceived,
                bytesSent,
                bytesSentRate,
                framesSent,
                sendPending,
                null,
                null);
    }
}
