package io.leveret.ctl.verb;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;

/** Commands that close connections. */
final class ConnectionVerbs {

    private ConnectionVerbs() {}

    static List<Verb> all() {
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

    private static void close(Invocation invocation) {
        JsonNode connections = invocation.client().get("/connections");
        String connectionId = invocation.argument(0);
        invocation.printInfo("Closing connection " + connectionId + ", reason: " + invocation.argument(1) + "...");
        if (connectionId.startsWith("<") && !connectionId.matches("<.+\\.[0-9]+\\.[0-9]+\\.[0-9]+>")) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "Error:\n{:invalid_pid_syntax, \"" + connectionId + "\"}");
        }
        closeMatching(
                invocation,
                connections,
                connection -> Pids.ofConnection(connection).equals(connectionId)
                        || connection.path("name").asString("").equals(connectionId),
                invocation.argument(1));
    }

    private static void closeAll(Invocation invocation) {
        JsonNode connections = invocation.client().get("/connections");
        String vhost = invocation.options().get("vhost");
        String explanation = invocation.argument(0);
        String scope =
                vhost != null ? "in vhost " + vhost : invocation.has("global") ? "" : "on node " + invocation.node();
        invocation.printInfo("Closing all connections " + scope + ", reason: " + explanation + "...");
        int closedCount = closeMatching(
                invocation,
                connections,
                connection -> vhost != null
                        ? connection.path("vhost").asString("").equals(vhost)
                        : invocation.has("global")
                                || connection.path("node").asString("").equals(invocation.node()),
                explanation);
        invocation.printOutcome("Closed " + closedCount + " connections");
    }

    private static void closeUserConnections(Invocation invocation) {
        JsonNode connections = invocation.client().get("/connections");
        invocation.printInfo("Closing connections of user " + invocation.argument(0) + ", reason: "
                + invocation.argument(1) + "...");
        closeMatching(
                invocation,
                connections,
                connection -> connection.path("user").asString("").equals(invocation.argument(0)),
                invocation.argument(1));
    }

    private static int closeMatching(
            Invocation invocation, JsonNode connections, Predicate<JsonNode> filter, String reason) {
        int limit = invocation.countOption("limit");
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(invocation.countOption("per-connection-delay"));
        int closedCount = 0;
        for (JsonNode connection : connections) {
            if (filter.test(connection) && (limit == 0 || closedCount < limit)) {
                String path = PercentEncoding.path(
                        "connections", connection.path("name").asString(""));
                if (invocation.client().request("DELETE", path, null, reason).isOk()) {
                    closedCount++;
                    LockSupport.parkNanos(pauseNanos);
                }
            }
        }
        return closedCount;
    }
}
