package io.leveret.admin.connection;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestHeader;

/** Serves /api/connections, /api/channels and /api/consumers. Seeing other users' clients needs the monitoring tag. */
@Api
class ConnectionApi {
    /** The state of a connection that is already closing. Closing it again results in 404. */
    private static final String CLOSING = "closing";

    private final BrokerQueries queries;
    private final BrokerCommands commands;

    ConnectionApi(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    @GetMapping("/connections")
    Object connections(HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleConnections(request, user));
    }

    @GetMapping("/vhosts/{vhost}/connections")
    Object connectionsOfVhost(@PathVariable String vhost, HttpServletRequest request, SignedInUser user) {
        requireVhost(vhost);
        return ListQuery.of(request)
                .apply(visibleConnections(request, user).stream()
                        .filter(connection -> connection.vhost().equals(vhost))
                        .toList());
    }

    @GetMapping("/connections/username/{name}")
    Object connectionsOfUser(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request)
                .apply(visibleConnections(request, user).stream()
                        .filter(connection -> connection.user().equals(name))
                        .map(connection -> new TrackedConnection(
                                connection.name(), connection.vhost(), connection.user(), connection.node()))
                        .toList());
    }

    /** The reduced view of a connection that is returned when listing by user name. */
    private record TrackedConnection(String name, String vhost, String user, String node) {}

    @DeleteMapping("/connections/username/{name}")
    ResponseEntity<Object> closeConnectionsOfUser(
            @PathVariable String name,
            @RequestHeader(name = "X-Reason", defaultValue = "Closed via management plugin") String reason,
            HttpServletRequest request,
            SignedInUser user) {
        if (!user.isAdministrator() && !user.owns(name)) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        visibleConnections(request, user).stream()
                .filter(connection ->
                        connection.user().equals(name) && !connection.state().equals(CLOSING))
                .forEach(connection -> closeIfOpen(connection, reason));
        return ResponseEntity.noContent().build();
    }

    /** Ignores a connection that has closed since it was listed, so that the remaining ones are still closed. */
    private void closeIfOpen(ConnectionView connection, String reason) {
        try {
            commands.apply(ConnectionMutations.close(connection, reason));
        } catch (BrokerRefusedException e) {
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    @GetMapping("/connections/{name}")
    Object connection(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        return ListQuery.selectColumns(
                request, requireVisible(SampleWindows.of(request, ControlPath.of("connections", name)), user));
    }

    @DeleteMapping("/connections/{name}")
    ResponseEntity<Object> close(
            @PathVariable String name,
            @RequestHeader(name = "X-Reason", defaultValue = "Closed via management plugin") String reason,
            SignedInUser user) {
        ConnectionView connection = requireVisible(ControlPath.of("connections", name), user);
        if (!user.isAdministrator() && !user.owns(connection.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return ApiResponses.of(commands.apply(ConnectionMutations.close(connection, reason)));
    }

    @GetMapping("/connections/{name}/channels")
    Object channelsOfConnection(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        requireVisible(ControlPath.of("connections", name), user);
        return ListQuery.of(request)
                .apply(queries.list(ControlPath.of("connections", name, "channels"), ChannelView.class));
    }

    @GetMapping("/channels")
    Object channels(HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleChannels(request, user));
    }

    @GetMapping("/vhosts/{vhost}/channels")
    Object channelsOfVhost(@PathVariable String vhost, HttpServletRequest request, SignedInUser user) {
        requireVhost(vhost);
        return ListQuery.of(request)
                .apply(visibleChannels(request, user).stream()
                        .filter(channel -> channel.vhost().equals(vhost))
                        .toList());
    }

    @GetMapping("/channels/{name}")
    Object channel(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        ControlPath path = SampleWindows.of(request, ControlPath.of("channels", name));
        ChannelView channel = ApiException.orNotFound(queries.find(path, ChannelView.class));
        if (!user.maySeeClientsOf(channel.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return ListQuery.selectColumns(request, channel);
    }

    @GetMapping("/consumers")
    Object consumers(HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleConsumers(ControlPath.of("consumers"), user));
    }

    @GetMapping("/consumers/{vhost}")
    Object consumers(@PathVariable String vhost, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleConsumers(ControlPath.of("consumers", vhost), user));
    }

    private List<ConsumerView> visibleConsumers(ControlPath path, SignedInUser user) {
        return queries.list(path, ConsumerView.class).stream()
                .filter(consumer -> user.maySeeClientsOf(consumer.channel().user()))
                .toList();
    }

    private ConnectionView requireVisible(ControlPath path, SignedInUser user) {
        ConnectionView connection = ApiException.orNotFound(queries.find(path, ConnectionView.class));
        if (!user.maySeeClientsOf(connection.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return connection;
    }

    private List<ConnectionView> visibleConnections(HttpServletRequest request, SignedInUser user) {
        List<ConnectionView> connections =
                queries.list(SampleWindows.of(request, ControlPath.of("connections")), ConnectionView.class);
        return connections.stream()
                .filter(connection -> user.maySeeClientsOf(connection.user()))
                .toList();
    }

    private List<ChannelView> visibleChannels(HttpServletRequest request, SignedInUser user) {
        List<ChannelView> channels =
                queries.list(SampleWindows.of(request, ControlPath.of("channels")), ChannelView.class);
        return channels.stream()
                .filter(channel -> user.maySeeClientsOf(channel.user()))
                .toList();
    }

    private void requireVhost(String vhost) {
        ApiException.orNotFound(queries.find(ControlPath.of("vhosts", vhost).withoutStats(), VhostView.class));
    }
}
