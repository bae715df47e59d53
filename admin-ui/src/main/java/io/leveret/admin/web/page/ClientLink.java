package io.leveret.admin.web.page;

import io.leveret.model.ClientName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionReference;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import org.jspecify.annotations.Nullable;

/**
 * A link to a connection or a channel, labelled with the name that its client provided, if any.
 *
 * @param text the client's name, or else the name of the connection or channel
 * @param address distinguishes clients with the same name; empty if {@code text} contains the address
 */
public record ClientLink(String text, String address, String href) {
    public static ClientLink of(ConnectionView connection) {
        return of(
                ClientName.sanitize(connection.userProvidedName()),
                connection.peerHost() + ":" + connection.peerPort(),
                "/connections/",
                connection.name());
    }

    public static ClientLink of(ConnectionReference connection) {
        return of(
                connection.clientName(),
                connection.peerHost() + ":" + connection.peerPort(),
                "/connections/",
                connection.name());
    }

    public static ClientLink of(ChannelView channel) {
        ConnectionReference connection = channel.connection();
        String address = connection.peerHost() + ":" + connection.peerPort() + " (" + channel.number() + ")";
        return of(connection.clientName(), address, "/channels/", channel.name());
    }

    public static ClientLink of(ConsumerView.ChannelReference channel) {
        String address = channel.peerHost() + ":" + channel.peerPort() + " (" + channel.number() + ")";
        return of(channel.clientName(), address, "/channels/", channel.name());
    }

    private static ClientLink of(@Nullable String clientName, String address, String prefix, String name) {
        String href = prefix + PercentEncoding.encode(name);
        return clientName == null ? new ClientLink(name, "", href) : new ClientLink(clientName, address, href);
    }

    /** Names the client in a sentence, such as {@code billing at 10.4.1.17:53210}. */
    public String describe() {
        return address.isEmpty() ? text : text + " at " + address;
    }
}
