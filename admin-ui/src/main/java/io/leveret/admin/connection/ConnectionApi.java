package io.leveret.admin.connection;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiAccessInterceptor;
import io.leveret.admin.web.api.ApiResponses;
import io.leveret.admin.web.api.ListQuery;
import io.leveret.admin.web.api.Visibility;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.view.ConnectionView;
import jakarta.servlet.http.HttpServletRequest;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestHeader;

/** Closes connections, and lists a user's connections or a connection's channels. */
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

    @GetMapping("/connections/username/{name}")
    Object connectionsOfUser(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        return ListQuery.of(request)
                .apply(Visibility.filter(queries.get(ConnectionOperations.LIST.at()), user).stream()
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
            SignedInUser user) {
        if (!user.isAdministrator() && !user.owns(name)) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        Visibility.filter(queries.get(ConnectionOperations.LIST.at()), user).stream()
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

    @DeleteMapping("/connections/{name}")
    ResponseEntity<Object> close(
            @PathVariable String name,
            @RequestHeader(name = "X-Reason", defaultValue = "Closed via management plugin") String reason,
            SignedInUser user) {
        ConnectionView connection = Visibility.require(queries.get(ConnectionOperations.GET.at(name)), user);
        if (!user.isAdministrator() && !user.owns(connection.user())) {
            throw ApiAccessInterceptor.denied("User not authorised to access object");
        }
        return ApiResponses.of(
                commands.apply(ConnectionOperations.CLOSE.at(connection.name()).withHeader("X-Reason", reason)));
    }

    @GetMapping("/connections/{name}/channels")
    Object channelsOfConnection(@PathVariable String name, HttpServletRequest request, SignedInUser user) {
        Visibility.require(queries.get(ConnectionOperations.GET.at(name)), user);
        return ListQuery.of(request).apply(queries.get(ConnectionOperations.CHANNELS_OF.at(name)));
    }
}
