package io.leveret.ctl.verb.access;

import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.LocalOperations;
import io.leveret.model.api.Operation;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** Commands for authentication attempt statistics. */
public final class LoginVerbs {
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

    public static List<Verb> all() {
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
                        call -> setSourceTracking(call, LocalOperations.TRACK_LOGINS, "Enabling")),
                Verb.of(
                        "disable_auth_attempt_source_tracking",
                        Group.MONITORING,
                        "Counts authentication attempts by protocol only",
                        call -> setSourceTracking(call, LocalOperations.UNTRACK_LOGINS, "Disabling")));
    }

    private static void setSourceTracking(Invocation call, Operation<?> operation, String progressVerb) {
        call.send(operation.at());
        call.printInfo(progressVerb + " authentication attempt source tracking ...");
    }

    private static void list(Invocation call) {
        boolean isBySource = call.has("by-source");
        JsonNode rows = call.send((isBySource ? AuthOperations.SOURCES : AuthOperations.ATTEMPTS).at(call.node()));
        // The line break in this message is deliberate, because existing scripts expect it.
        call.printInfo("Listing authentication\n attempts for node \"" + call.node() + "\" ...");
        if (rows.isEmpty()) {
            call.printOutcome("Node " + call.node() + " reported no authentication attempt stats");
            return;
        }
        new Listing(call, isBySource ? COLUMNS_BY_SOURCE : COLUMNS).addAll(rows).printList();
    }

    private static void resetAttempts(Invocation call) {
        call.send(AuthOperations.RESET_ATTEMPTS.at(call.node()));
        call.printInfo("Reset auth attempt metrics on node " + call.node() + " ...");
    }
}
