package io.leveret.admin.connection;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.ApiException;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.SampleWindows;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.view.ChannelView;
import io.leveret.model.view.ConnectionView;
import io.leveret.model.view.ConsumerView;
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
            commands.apply(ConnectionOperations.CLOSE.at(connection.name()).withHeader("X-Reason", reason));
        } catch (BrokerRefusedException e) {
            if (e.status() != 404) {
                throw e;
            }
        }
    }

    @GetMapping("/connections/{name}")
    Object connection(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        return ListQuery.selectColumns(
                request, requireVisible(SampleWindows.of(request, ConnectionOperations.GET.at(name)), user));
    }

    @DeleteMapping("/connections/{name}")
    ResponseEntity<Object> close(
            @PathVariable String name,
            @RequestHeader(name = "X-Reason", defaultValue = "Closed via management plugin") String reason,
            SignedInUser user) {
        ConnectionView connection = requireVisible(ConnectionOperations.GET.at(name), user);
        if (!user.isAdministrator() && !user.owns(connection.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return ApiResponses.of(
                commands.apply(ConnectionOperations.CLOSE.at(connection.name()).withHeader("X-Reason", reason)));
    }

    @GetMapping("/connections/{name}/channels")
    Object channelsOfConnection(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        requireVisible(ConnectionOperations.GET.at(name), user);
        return ListQuery.of(request).apply(queries.get(ConnectionOperations.CHANNELS_OF.at(name)));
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
        Call<ChannelView> call = SampleWindows.of(request, ConnectionOperations.CHANNEL.at(name));
        ChannelView channel = ApiException.orNotFound(queries.find(call));
        if (!user.maySeeClientsOf(channel.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return ListQuery.selectColumns(request, channel);
    }

    @GetMapping("/consumers")
    Object consumers(HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleConsumers(ConnectionOperations.CONSUMERS.at(), user));
    }

    @GetMapping("/consumers/{vhost}")
    Object consumers(@PathVariable String vhost, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request).apply(visibleConsumers(ConnectionOperations.CONSUMERS_IN_VHOST.at(vhost), user));
    }

    private List<ConsumerView> visibleConsumers(Call<List<ConsumerView>> call, SignedInUser user) {
        return queries.get(call).stream()
                .filter(consumer -> user.maySeeClientsOf(consumer.channel().user()))
                .toList();
    }

    private ConnectionView requireVisible(Call<ConnectionView> call, SignedInUser user) {
        ConnectionView connection = ApiException.orNotFound(queries.find(call));
        if (!user.maySeeClientsOf(connection.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return connection;
    }

    private List<ConnectionView> visibleConnections(HttpServletRequest request, SignedInUser user) {
        List<ConnectionView> connections = queries.get(SampleWindows.of(request, ConnectionOperations.LIST.at()));
        return connections.stream()
                .filter(connection -> user.maySeeClientsOf(connection.user()))
                .toList();
    }

    private List<ChannelView> visibleChannels(HttpServletRequest request, SignedInUser user) {
        List<ChannelView> channels = queries.get(SampleWindows.of(request, ConnectionOperations.CHANNELS.at()));
        return channels.stream()
                .filter(channel -> user.maySeeClientsOf(channel.user()))
                .toList();
    }

    private void requireVhost(String vhost) {
        ApiException.orNotFound(queries.find(VhostOperations.GET.at(vhost).withoutStats()));
    }
}
