package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.client.RemoteBrokerConnection;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A connection to one node of the remote cluster. Blocking, and not thread-safe. */
final class RemoteClusterConnection implements ActiveClusterClient, AutoCloseable {
    private static final int MAX_URIS = 32;
    private static final int MAX_URI_LENGTH = 2048;

    private final String redactedUri;
    private final RemoteBrokerConnection connection;
    private final ClientChannel channel;

    private RemoteClusterConnection(String redactedUri, RemoteBrokerConnection connection) throws ClientException {
        this.redactedUri = redactedUri;
        this.connection = connection;
        this.channel = connection.openChannel(ChannelListener.NONE);
    }

    /** Parses and validates the URIs. The vhost must have the same name in both clusters. */
    static List<BrokerAddress> parseAddresses(List<String> uris, VhostName vhost) throws LinkException {
        if (uris.isEmpty() || uris.size() > MAX_URIS || uris.stream().anyMatch(uri -> uri.length() > MAX_URI_LENGTH)) {
            throw new LinkException(
                    "give 1 to " + MAX_URIS + " AMQP URIs of at most " + MAX_URI_LENGTH + " characters");
        }
        List<BrokerAddress> addresses = new ArrayList<>();
        for (String uri : uris) {
            String prefix = "URI " + (addresses.size() + 1) + " ";
            try {
                BrokerAddress parsed = BrokerAddress.parse(uri);
                if (parsed.isLocal()) {
                    throw new LinkException(prefix + "has no host");
                } else if (parsed.vhost() != null
                        && !parsed.vhost().isEmpty()
                        && !parsed.vhost().equals(vhost.value())) {
                    throw new LinkException(prefix + "names vhost '" + parsed.vhost() + "' instead of '" + vhost
                            + "'. Leave it out, and use -p");
                }
                addresses.add(new BrokerAddress(uri, false, vhost.value()));
            } catch (BrokerAddress.InvalidAddressException e) {
                throw new LinkException(prefix + e.getMessage());
            }
        }
        return addresses;
    }

    /** Returns the URIs without user, password and options. */
    static List<String> redact(List<String> uris) {
        return uris.stream()
                .map(uri -> new BrokerAddress(uri, false, null).redactedUri())
                .toList();
    }

    /** Connects to the first reachable URI, starting at {@code startIndex} so that a retry can try another node. */
    static RemoteClusterConnection connect(List<String> uris, VhostName vhost, int startIndex, NodeClock clock)
            throws LinkException {
        List<BrokerAddress> addresses = parseAddresses(uris, vhost);
        Collections.rotate(addresses, -startIndex);
        Set<String> reasons = new TreeSet<>();
        boolean isRefused = false;
        for (BrokerAddress address : addresses) {
            RemoteBrokerConnection connection = null;
            try {
                connection = RemoteBrokerConnection.open(address.settings(), "Replication of vhost " + vhost, 0, clock);
                return new RemoteClusterConnection(address.redactedUri(), connection);
            } catch (ClientException | BrokerAddress.InvalidAddressException e) {
                reasons.add(address.redactedUri() + ": " + e.getMessage());
                isRefused |= e instanceof ClientException clientError && clientError.isLoginRefused();
                if (connection != null) {
                    connection.close();
                }
            }
        }
        throw new LinkException("cannot connect to " + String.join("; ", reasons), !isRefused);
    }

    @Override
    public LinkResponse send(LinkRequest request) throws LinkException {
        try {
            return LinkResponse.decode(channel.replicate(request.encode()));
        } catch (ClientException e) {
            boolean isUnsupported = request instanceof LinkRequest.Hello && !e.isChannelError();
            throw new LinkException(redactedUri + ": " + e.reason()
                    + (isUnsupported ? ". The other cluster must run Leveret 1.0.0 or later" : ""));
        }
    }

    /** Sends an encoded {@link PairRequest}. */
    byte[] sendRaw(byte[] request) throws LinkException {
        try {
            return channel.replicate(request);
        } catch (ClientException e) {
            throw new LinkException(redactedUri + ": " + e.reason());
        }
    }

    @Override
    public void deleteUnused(String queue) throws ClientException {
        try (ClientChannel deleteChannel = connection.openChannel(ChannelListener.NONE)) {
            deleteChannel.call(new QueueMethod.Delete(queue, true, false, false));
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
