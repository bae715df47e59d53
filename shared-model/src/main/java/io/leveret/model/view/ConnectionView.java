package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client connection. Its statistics are briefly absent after it opens.
 *
 * @param name the addresses of both ends, such as {@code 10.0.0.7:51234 -> 10.0.0.1:5672}
 * @param node the node that the client is connected to
 * @param vhost the name of the vhost
 * @param user the authenticated user
 * @param openedBy the same as {@code user}
 * @param state {@code starting}, {@code running}, {@code blocking}, {@code blocked}, {@code flow} or {@code closing}
 * @param type always {@code network}
 * @param protocol the protocol and its version, such as {@code AMQP 0-9-1}
 * @param authMechanism the SASL mechanism, such as {@code PLAIN}
 * @param host the server's address
 * @param port the server's port
 * @param peerHost the client's address
 * @param peerPort the client's port
 * @param isTls whether it uses TLS
 * @param tlsProtocol the TLS version, such as {@code tlsv1.3}; empty without TLS
 * @param tlsKeyExchange the key exchange algorithm; empty without TLS
 * @param tlsCipher the cipher; empty without TLS
 * @param tlsHash the hash function of the cipher suite; empty without TLS
 * @param peerSubject the client certificate's subject; like the issuer and validity, empty without TLS, and null
 *     without a certificate
 * @param peerIssuer the client certificate's issuer
 * @param peerValidity the client certificate's validity period
 * @param channels the number of open channels
 * @param channelMax the negotiated maximum number of channels
 * @param frameMax the negotiated maximum frame size in bytes
 * @param timeout the negotiated heartbeat, in seconds
 * @param connectedAt when it was opened, in milliseconds since the epoch
 * @param clientProperties the properties that the client sent in the handshake
 * @param userProvidedName the name that the client gave it, if any
 * @param bytesReceived the number of bytes received
 * @param framesReceived the number of frames received
 * @param bytesSent the number of bytes sent
 * @param framesSent the number of frames sent
 * @param sendPending the number of bytes that wait to be sent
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
