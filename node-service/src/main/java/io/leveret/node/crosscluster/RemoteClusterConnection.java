package io.leveret.node.crosscluster;

import io.leveret.model.VhostName;
import io.leveret.node.amqp.client.ChannelListener;
import io.leveret.node.amqp.client.ClientChannel;
import io.leveret.node.amqp.client.ClientConnection;
import io.leveret.node.amqp.client.ClientException;
import io.leveret.node.amqp.wire.QueueMethod;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A connection to one node of the other cluster. One thread; the methods block. */
final class RemoteClusterConnection implements ActiveClusterClient, AutoCloseable {
    private static final int URIS_MAX = 32;
    private static final int URI_CHARS_MAX = 2048;

    private final String shown;
    private final ClientConnection connection;
    private final ClientChannel channel;

    private RemoteClusterConnection(String shown, ClientConnection connection) throws ClientException {
        this.shown = shown;
        this.connection = connection;
        this.channel = connection.openChannel(ChannelListener.NONE);
    }

    /** The addresses of a vhost, which has the same name in both clusters. */
    static List<BrokerAddress> addresses(List<String> uris, VhostName vhost) throws LinkException {
        if (uris.isEmpty() || uris.size() > URIS_MAX || uris.stream().anyMatch(each -> each.length() > URI_CHARS_MAX)) {
            throw new LinkException("give 1 to " + URIS_MAX + " AMQP URIs of at most " + URI_CHARS_MAX + " characters");
        }
        List<BrokerAddress> addresses = new ArrayList<>();
        for (String uri : uris) {
            String which = "URI " + (addresses.size() + 1) + " ";
            try {
                BrokerAddress given = BrokerAddress.parse(uri);
                if (given.isLocal()) {
                    throw new LinkException(which + "has no host");
                } else if (given.vhost() != null
                        && !given.vhost().isEmpty()
                        && !given.vhost().equals(vhost.value())) {
                    throw new LinkException(which + "names vhost '" + given.vhost() + "' instead of '" + vhost
                            + "'. Leave it out, and use -p");
                }
                addresses.add(new BrokerAddress(uri, false, vhost.value()));
            } catch (BrokerAddress.InvalidAddressException e) {
                throw new LinkException(which + e.getMessage());
            }
        }
        return addresses;
    }

    /** The URIs without user, password and options. */
    static List<String> shown(List<String> uris) {
        return uris.stream()
                .map(uri -> new BrokerAddress(uri, false, null).shown())
                .toList();
    }

    /** Connects to the first node that lets this one in. @param first where to begin in the list, so that a retry tries another */
    static RemoteClusterConnection connect(List<String> uris, VhostName vhost, int first, NodeClock clock)
            throws LinkException {
        List<BrokerAddress> addresses = addresses(uris, vhost);
        Collections.rotate(addresses, -first);
        Set<String> reasons = new TreeSet<>();
        boolean isRefused = false;
        for (BrokerAddress each : addresses) {
            ClientConnection connection = null;
            try {
                connection = ClientConnection.open(each.settings(), "Replication of vhost " + vhost, 0, clock);
                return new RemoteClusterConnection(each.shown(), connection);
            } catch (ClientException | BrokerAddress.InvalidAddressException e) {
                reasons.add(each.shown() + ": " + e.getMessage());
                isRefused |= e instanceof ClientException answered && answered.isLoginRefused();
                if (connection != null) {
                    connection.close();
                }
            }
        }
        throw new LinkException("cannot connect to " + String.join("; ", reasons), !isRefused);
    }

    @Override
    public LinkResponse ask(LinkRequest request) throws LinkException {
        try {
            return LinkResponse.decode(channel.replicate(request.encode()));
        } catch (ClientException e) {
            boolean isUnknown = request instanceof LinkRequest.Hello && !e.isOfChannel();
            throw new LinkException(shown + ": " + e.reason()
                    + (isUnknown ? ". The other cluster must run Leveret 1.0.0 or later" : ""));
        }
    }

    /** Sends an encoded {@link PairRequest}. */
    byte[] exchange(byte[] request) throws LinkException {
        try {
            return channel.replicate(request);
        } catch (ClientException e) {
            throw new LinkException(shown + ": " + e.reason());
        }
    }

    @Override
    public void deleteUnused(String queue) throws ClientException {
        try (ClientChannel own = connection.openChannel(ChannelListener.NONE)) {
            own.call(new QueueMethod.Delete(queue, true, false, false));
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
