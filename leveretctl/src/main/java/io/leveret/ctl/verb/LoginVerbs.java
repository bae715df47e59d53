package io.leveret.ctl.verb;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Commands for authentication attempt statistics. */
final class LoginVerbs {
    private static final List<String> COLUMNS =
            List.of("protocol", "auth_attempts", "auth_attempts_failed", "auth_attempts_succeeded");
    private static final List<String> COLUMNS_BY_SOURCE = List.of(
            "remote_address",
            "username",
            "protocol",
            "auth_attempts",
            "auth_attempts_failed",
            "auth_attempts_succeeded");

    private LoginVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                        "reset_node_auth_attempt_metrics",
                        Group.MONITORING,
                        "Resets the authentication attempt metrics",
                        LoginVerbs::resetAttempts),
                Verb.of(
                                "list_node_auth_attempt_stats",
                                Group.MONITORING,
                                "Lists authentication attempts on the target node",
                                LoginVerbs::list)
                        .withOptions(Option.flag("--by-source", "Lists the attempts by remote address and user")),
                Verb.of(
                        "enable_auth_attempt_source_tracking",
                        Group.MONITORING,
                        "Counts authentication attempts by user and remote address (default)",
                        invocation -> setSourceTracking(invocation, "PUT", "Enabling")),
                Verb.of(
                        "disable_auth_attempt_source_tracking",
                        Group.MONITORING,
                        "Counts authentication attempts by protocol only",
                        invocation -> setSourceTracking(invocation, "DELETE", "Disabling")));
    }

    private static void setSourceTracking(Invocation invocation, String method, String progressVerb) {
        invocation.call(method, "/node/login-sources", null);
        invocation.printInfo(progressVerb + " authentication attempt source tracking ...");
    }

    private static void list(Invocation invocation) {
        boolean isBySource = invocation.has("by-source");
        String path = PercentEncoding.path("auth", "attempts", invocation.node());
        JsonNode rows = invocation.client().get(isBySource ? path + "/source" : path);
        // Scripts expect this line break.
        invocation.printInfo("Listing authentication\n attempts for node \"" + invocation.node() + "\" ...");
        if (rows.isEmpty()) {
            invocation.printOutcome("Node " + invocation.node() + " reported no authentication attempt stats");
            return;
        }
        new Listing(invocation, isBySource ? COLUMNS_BY_SOURCE : COLUMNS)
                .addAll(rows)
                .printList();
    }

    private static void resetAttempts(Invocation invocation) {
        invocation.call("DELETE", PercentEncoding.path("auth", "attempts", invocation.node()), null);
        invocation.printInfo("Reset auth attempt metrics on node " + invocation.node() + " ...");
    }
}
