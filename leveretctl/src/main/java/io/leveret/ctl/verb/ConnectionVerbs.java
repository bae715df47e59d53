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
                                Option.value("--limit", "<limit>", "Closes at most this many (default: 0, for all)"),
                                Option.value(
                                        "--per-connection-delay",
                                        "<delay>",
                                        "The pause after each connection, in milliseconds")),
                Verb.of(
                                "close_all_user_connections",
                                Group.OPERATIONS,
                                "Instructs the broker to close all connections of the specified user",
                                ConnectionVerbs::closeOfUser)
                        .withArguments("<username> <explanation>"),
                Verb.of(
                                "close_connection",
                                Group.OPERATIONS,
                                "Instructs the broker to close the connection with this pid or name",
                                ConnectionVerbs::close)
                        .withArguments("<connection pid> <explanation>"));
    }

    private static void close(Invocation call) {
        JsonNode connections = call.client().get("/connections");
        String which = call.argument(0);
        call.say("Closing connection " + which + ", reason: " + call.argument(1) + "...");
        if (which.startsWith("<") && !which.matches("<.+\\.[0-9]+\\.[0-9]+\\.[0-9]+>")) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Error:\n{:invalid_pid_syntax, \"" + which + "\"}");
        }
        closeThose(
                call,
                connections,
                connection -> Pids.ofConnection(connection).equals(which)
                        || connection.path("name").asString("").equals(which),
                call.argument(1));
    }

    private static void closeAll(Invocation call) {
        JsonNode connections = call.client().get("/connections");
        String vhost = call.options().get("vhost");
        String explanation = call.argument(0);
        String where = vhost != null ? "in vhost " + vhost : call.has("global") ? "" : "on node " + call.node();
        call.say("Closing all connections " + where + ", reason: " + explanation + "...");
        int closed = closeThose(
                call,
                connections,
                connection -> vhost != null
                        ? connection.path("vhost").asString("").equals(vhost)
                        : call.has("global")
                                || connection.path("node").asString("").equals(call.node()),
                explanation);
        call.conclude("Closed " + closed + " connections");
    }

    private static void closeOfUser(Invocation call) {
        JsonNode connections = call.client().get("/connections");
        call.say("Closing connections of user " + call.argument(0) + ", reason: " + call.argument(1) + "...");
        closeThose(
                call,
                connections,
                connection -> connection.path("user").asString("").equals(call.argument(0)),
                call.argument(1));
    }

    private static int closeThose(Invocation call, JsonNode connections, Predicate<JsonNode> which, String reason) {
        int limit = call.count("limit");
        long pause = TimeUnit.MILLISECONDS.toNanos(call.count("per-connection-delay"));
        int closed = 0;
        for (JsonNode connection : connections) {
            if (which.test(connection) && (limit == 0 || closed < limit)) {
                String path = PercentEncoding.path(
                        "connections", connection.path("name").asString(""));
                if (call.client().ask("DELETE", path, null, reason).isOk()) {
                    closed++;
                    LockSupport.parkNanos(pause);
                }
            }
        }
        return closed;
    }
}
