package io.leveret.ctl.verb;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.ControlClient.NodeResponse;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.PercentEncoding;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for permissions and topic permissions. */
final class PermissionVerbs {
    private static final List<String> BY_USER = List.of("user", "configure", "write", "read");
    private static final List<String> BY_VHOST = List.of("vhost", "configure", "write", "read");
    private static final List<String> TOPIC_BY_USER = List.of("user", "exchange", "write", "read");
    private static final List<String> TOPIC_BY_VHOST = List.of("vhost", "exchange", "write", "read");

    private static final Pattern INVALID = Pattern.compile(
            "\\w+ '(.*)' should be a regular expression but is invalid:\\s*\\{\"(.*)\",\\s*(\\d+)\\}", Pattern.DOTALL);

    private PermissionVerbs() {}

    static List<Verb> all() {
        return Stream.concat(changes().stream(), listings().stream()).toList();
    }

    private static List<Verb> listings() {
        return List.of(
                Verb.of(
                                "list_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user permissions in a virtual host",
                                call -> listOfVhost(call, "permissions", "permissions", BY_USER))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists topic permissions in a virtual host",
                                call -> listOfVhost(call, "topic-permissions", "topic permissions", TOPIC_BY_USER))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_user_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists permissions of a user across all virtual hosts",
                                call -> listOfUser(call, "permissions", "permissions", BY_VHOST)
                                        .printList())
                        .withArguments("<username>"),
                Verb.of(
                                "list_user_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user topic permissions",
                                call -> listOfUser(call, "topic-permissions", "topic permissions", TOPIC_BY_VHOST)
                                        .printWithoutHeader())
                        .withArguments("<username>"));
    }

    private static List<Verb> changes() {
        return List.of(
                Verb.of(
                                "clear_permissions",
                                Group.ACCESS_CONTROL,
                                "Revokes user permissions for a vhost",
                                PermissionVerbs::clear)
                        .withArguments("<username>")
                        .withOptions(Option.VHOST),
                Verb.of(
                                "clear_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Clears user topic permissions for a vhost or exchange",
                                PermissionVerbs::clearTopic)
                        .withArguments("<username> [<exchange>]", 1, 2)
                        .withOptions(Option.VHOST),
                Verb.of(
                                "set_permissions",
                                Group.ACCESS_CONTROL,
                                "Sets user permissions for a vhost",
                                PermissionVerbs::set)
                        .withArguments("<username> <conf> <write> <read>")
                        .withOptions(Option.VHOST),
                Verb.of(
                                "set_permissions_globally",
                                Group.ACCESS_CONTROL,
                                "Sets user permissions for all existing vhosts",
                                PermissionVerbs::setGlobally)
                        .withArguments("<username> <conf> <write> <read>"),
                Verb.of(
                                "set_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Sets user topic permissions for an exchange",
                                PermissionVerbs::setTopic)
                        .withArguments("<username> <exchange> <write> <read>")
                        .withOptions(Option.VHOST));
    }

    private static void checkUserExists(Invocation call) {
        NodeResponse user = call.client().ask("GET", PercentEncoding.path("users", call.argument(0)), null);
        if (user.isMissing()) {
            throw CtlException.error(CtlException.NO_USER, "User " + call.argument(0) + " does not exist");
        }
    }

    /** Fails if the user or the vhost does not exist. Each case has its own message and status. */
    private static void checkBothExist(Invocation call) {
        checkUserExists(call);
        NodeResponse vhost = call.client().ask("GET", PercentEncoding.path("vhosts", call.vhost()), null);
        if (vhost.isMissing()) {
            throw CtlException.error(CtlException.UNAVAILABLE, "Virtual host " + call.vhost() + " does not exist");
        }
    }

    private static void set(Invocation call) {
        call.client().get("/node");
        call.say("Setting permissions for user \"" + call.argument(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkBothExist(call);
        permit(call, call.vhost());
    }

    private static void setGlobally(Invocation call) {
        JsonNode vhosts = call.client().get("/vhosts?disable_stats=true");
        call.say("Setting permissions for user \"" + call.argument(0) + "\" in all virtual hosts ...");
        checkUserExists(call);
        vhosts.forEach(vhost -> permit(call, vhost.path("name").asString("")));
    }

    private static void permit(Invocation call, String vhost) {
        ObjectNode body = ValueFormatter.NODES
                .objectNode()
                .put("configure", call.argument(1))
                .put("write", call.argument(2))
                .put("read", call.argument(3));
        acceptedPatterns(call.client().ask("PUT", PercentEncoding.path("permissions", vhost, call.argument(0)), body));
    }

    /** Shows an invalid regular expression as the Erlang term that scripts expect. */
    private static void acceptedPatterns(NodeResponse answer) {
        Matcher invalid = INVALID.matcher(answer.isOk() ? "" : answer.reason());
        if (invalid.matches()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "{:invalid_regexp, '" + invalid.group(1) + "', {'" + invalid.group(2) + "', " + invalid.group(3)
                            + "}}");
        }
        ControlClient.accepted(answer);
    }

    private static void setTopic(Invocation call) {
        call.client().get("/node");
        call.say("Setting topic permissions on \"" + call.argument(1) + "\" for user \"" + call.argument(0)
                + "\" in vhost \"" + call.vhost() + "\" ...");
        checkBothExist(call);
        ObjectNode body = ValueFormatter.NODES
                .objectNode()
                .put("exchange", call.argument(1))
                .put("write", call.argument(2))
                .put("read", call.argument(3));
        acceptedPatterns(call.client()
                .ask("PUT", PercentEncoding.path("topic-permissions", call.vhost(), call.argument(0)), body));
    }

    private static void clear(Invocation call) {
        call.client().get("/node");
        call.say("Clearing permissions for user \"" + call.argument(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkBothExist(call);

        call.client()
                .ask("DELETE", PercentEncoding.path("permissions", call.vhost(), call.argument(0)), null)
                .requireGone();
    }

    private static void clearTopic(Invocation call) {
        call.client().get("/node");
        boolean isOne = call.arguments().size() > 1;
        call.say("Clearing topic permissions " + (isOne ? "on \"" + call.argument(1) + "\" " : "") + "for user \""
                + call.argument(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkBothExist(call);
        String exchange = isOne ? PercentEncoding.path(call.argument(1)) : "";
        call.client()
                .ask(
                        "DELETE",
                        PercentEncoding.path("topic-permissions", call.vhost(), call.argument(0)) + exchange,
                        null)
                .requireGone();
    }

    private static void listOfVhost(Invocation call, String kind, String words, List<String> columns) {
        NodeResponse answer = call.client().ask("GET", PercentEncoding.path("vhosts", call.vhost(), kind), null);
        call.say("Listing " + words + " for vhost \"" + call.vhost() + "\" ...");
        new Listing(call, columns)
                .addAll(answer.found(CtlException.noVhost(call.vhost())))
                .printList();
    }

    private static Listing listOfUser(Invocation call, String kind, String words, List<String> columns) {
        NodeResponse answer = call.client().ask("GET", PercentEncoding.path("users", call.argument(0), kind), null);
        call.say("Listing " + words + " for user \"" + call.argument(0) + "\" ...");
        return new Listing(call, columns).addAll(answer.found(UserVerbs.noSuchUser(call.argument(0))));
    }
}
