package io.leveret.ctl.verb.listing;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.ConnectionOperations;
import io.leveret.model.api.Operation.Call;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Commands that close connections. */
public final class ConnectionVerbs {

    private ConnectionVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "close_all_connections",
                                Group.OPERATIONS,
                                "Instructs the broker to close all connections for the"
                                        + " specified vhost or entire node",
                                ConnectionVerbs::closeAll)
                        .withArguments("<explanation>")
                        .withOptions(
                                Option.VHOST,
                                Option.flag("--global", "Closes the connections of all nodes"),
                                Option.withValue(
                                        "--limit", "<limit>", "Closes at most this many (default: 0, for all)"),
                                Option.withValue(
                                        "--per-connection-delay",
                                        "<delay>",
                                        "The pause after each connection, in milliseconds")),
                Verb.of(
                                "close_all_user_connections",
                                Group.OPERATIONS,
                                "Instructs the broker to close all connections of the specified user",
                                ConnectionVerbs::closeUserConnections)
                        .withArguments("<username> <explanation>"),
                Verb.of(
                                "close_connection",
                                Group.OPERATIONS,
                                "Instructs the broker to close the connection with this pid or name",
                                ConnectionVerbs::close)
                        .withArguments("<connection pid> <explanation>"));
    }

    private static void close(Invocation call) {
        JsonNode connections = call.send(ConnectionOperations.LIST.at());
        String id = call.arg(0);
        call.printInfo("Closing connection " + id + ", reason: " + call.arg(1) + "...");
        if (id.startsWith("<") && !id.matches("<.+\\.[0-9]+\\.[0-9]+\\.[0-9]+>")) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Error:\n{:invalid_pid_syntax, \"" + id + "\"}");
        }
        closeMatching(
                call,
                connections,
                connection -> Pids.ofConnection(connection).equals(id)
                        || connection.path("name").asString("").equals(id),
                call.arg(1));
    }

    private static void closeAll(Invocation call) {
        JsonNode connections = call.send(ConnectionOperations.LIST.at());
        String vhost = call.options().get("vhost");
        String explanation = call.arg(0);
        String scope = vhost != null ? "in vhost " + vhost : call.has("global") ? "" : "on node " + call.node();
        call.printInfo("Closing all connections " + scope + ", reason: " + explanation + "...");
        int closed = closeMatching(
                call,
                connections,
                connection -> vhost != null
                        ? connection.path("vhost").asString("").equals(vhost)
                        : call.has("global")
                                || connection.path("node").asString("").equals(call.node()),
                explanation);
        call.printOutcome("Closed " + closed + " connections");
    }

    private static void closeUserConnections(Invocation call) {
        JsonNode connections = call.send(ConnectionOperations.LIST.at());
        call.printInfo("Closing connections of user " + call.arg(0) + ", reason: " + call.arg(1) + "...");
        closeMatching(
                call,
                connections,
                connection -> connection.path("user").asString("").equals(call.arg(0)),
                call.arg(1));
    }

    private static int closeMatching(Invocation call, JsonNode connections, Predicate<JsonNode> filter, String reason) {
        int limit = call.countOption("limit");
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(call.countOption("per-connection-delay"));
        int closed = 0;
        for (JsonNode connection : connections) {
            if (filter.test(connection) && (limit == 0 || closed < limit)) {
                Call<?> close =
                        ConnectionOperations.CLOSE.at(connection.path("name").asString(""));
                if (call.request(reason.isEmpty() ? close : close.withHeader("X-Reason", reason))
                        .isOk()) {
                    closed++;
                    LockSupport.parkNanos(pauseNanos);
                }
            }
        }
        return closed;
    }
}
