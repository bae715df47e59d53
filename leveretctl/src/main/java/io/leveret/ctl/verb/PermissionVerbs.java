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
    private static final List<String> COLUMNS_BY_USER = List.of("user", "configure", "write", "read");
    private static final List<String> COLUMNS_BY_VHOST = List.of("vhost", "configure", "write", "read");
    private static final List<String> TOPIC_COLUMNS_BY_USER = List.of("user", "exchange", "write", "read");
    private static final List<String> TOPIC_COLUMNS_BY_VHOST = List.of("vhost", "exchange", "write", "read");

    private static final Pattern INVALID_REGEX_ERROR = Pattern.compile(
            "\\w+ '(.*)' should be a regular expression but is invalid:\\s*\\{\"(.*)\",\\s*(\\d+)\\}", Pattern.DOTALL);

    private PermissionVerbs() {}

    static List<Verb> all() {
        return Stream.concat(updateVerbs().stream(), listVerbs().stream()).toList();
    }

    private static List<Verb> listVerbs() {
        return List.of(
                Verb.of(
                                "list_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user permissions in a virtual host",
                                invocation -> listForVhost(invocation, "permissions", "permissions", COLUMNS_BY_USER))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists topic permissions in a virtual host",
                                invocation -> listForVhost(
                                        invocation, "topic-permissions", "topic permissions", TOPIC_COLUMNS_BY_USER))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_user_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists permissions of a user across all virtual hosts",
                                invocation -> listForUser(invocation, "permissions", "permissions", COLUMNS_BY_VHOST)
                                        .printList())
                        .withArguments("<username>"),
                Verb.of(
                                "list_user_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user topic permissions",
                                invocation -> listForUser(
                                                invocation,
                                                "topic-permissions",
                                                "topic permissions",
                                                TOPIC_COLUMNS_BY_VHOST)
                                        .printWithoutHeader())
                        .withArguments("<username>"));
    }

    private static List<Verb> updateVerbs() {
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

    private static void checkUserExists(Invocation invocation) {
        NodeResponse user = invocation.request("GET", PercentEncoding.path("users", invocation.argument(0)), null);
        if (user.isMissing()) {
            throw CtlException.error(CtlException.NO_USER, "User " + invocation.argument(0) + " does not exist");
        }
    }

    /** Fails if the user or the vhost does not exist. Each case has its own message and status. */
    private static void checkUserAndVhostExist(Invocation invocation) {
        checkUserExists(invocation);
        NodeResponse vhost = invocation.request("GET", PercentEncoding.path("vhosts", invocation.vhost()), null);
        if (vhost.isMissing()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE, "Virtual host " + invocation.vhost() + " does not exist");
        }
    }

    private static void set(Invocation invocation) {
        invocation.announce("Setting permissions for user \"" + invocation.argument(0) + "\" in vhost \""
                + invocation.vhost() + "\" ...");
        checkUserAndVhostExist(invocation);
        putPermissions(invocation, invocation.vhost());
    }

    private static void setGlobally(Invocation invocation) {
        JsonNode vhosts = invocation.client().get("/vhosts?disable_stats=true");
        invocation.printInfo(
                "Setting permissions for user \"" + invocation.argument(0) + "\" in all virtual hosts ...");
        checkUserExists(invocation);
        vhosts.forEach(vhost -> putPermissions(invocation, vhost.path("name").asString("")));
    }

    private static void putPermissions(Invocation invocation, String vhost) {
        ObjectNode body = ValueFormatter.newObject()
                .put("configure", invocation.argument(1))
                .put("write", invocation.argument(2))
                .put("read", invocation.argument(3));
        requirePatternsAccepted(
                invocation.request("PUT", PercentEncoding.path("permissions", vhost, invocation.argument(0)), body));
    }

    /** Throws if the response is an error. An invalid regex is reported as the Erlang term scripts expect. */
    private static void requirePatternsAccepted(NodeResponse response) {
        Matcher matcher = INVALID_REGEX_ERROR.matcher(response.isOk() ? "" : response.reason());
        if (matcher.matches()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "{:invalid_regexp, '" + matcher.group(1) + "', {'" + matcher.group(2) + "', " + matcher.group(3)
                            + "}}");
        }
        ControlClient.requireOk(response);
    }

    private static void setTopic(Invocation invocation) {
        invocation.announce("Setting topic permissions on \"" + invocation.argument(1) + "\" for user \""
                + invocation.argument(0) + "\" in vhost \"" + invocation.vhost() + "\" ...");
        checkUserAndVhostExist(invocation);
        ObjectNode body = ValueFormatter.newObject()
                .put("exchange", invocation.argument(1))
                .put("write", invocation.argument(2))
                .put("read", invocation.argument(3));
        requirePatternsAccepted(invocation.request(
                "PUT", PercentEncoding.path("topic-permissions", invocation.vhost(), invocation.argument(0)), body));
    }

    private static void clear(Invocation invocation) {
        invocation.announce("Clearing permissions for user \"" + invocation.argument(0) + "\" in vhost \""
                + invocation.vhost() + "\" ...");
        checkUserAndVhostExist(invocation);

        invocation
                .request(
                        "DELETE", PercentEncoding.path("permissions", invocation.vhost(), invocation.argument(0)), null)
                .requireOkOrMissing();
    }

    private static void clearTopic(Invocation invocation) {
        invocation.client().get("/node");
        boolean hasExchange = invocation.arguments().size() > 1;
        invocation.printInfo(
                "Clearing topic permissions " + (hasExchange ? "on \"" + invocation.argument(1) + "\" " : "")
                        + "for user \"" + invocation.argument(0) + "\" in vhost \"" + invocation.vhost() + "\" ...");
        checkUserAndVhostExist(invocation);
        String exchange = hasExchange ? PercentEncoding.path(invocation.argument(1)) : "";
        invocation
                .request(
                        "DELETE",
                        PercentEncoding.path("topic-permissions", invocation.vhost(), invocation.argument(0))
                                + exchange,
                        null)
                .requireOkOrMissing();
    }

    private static void listForVhost(Invocation invocation, String kind, String label, List<String> columns) {
        NodeResponse response =
                invocation.request("GET", PercentEncoding.path("vhosts", invocation.vhost(), kind), null);
        invocation.printInfo("Listing " + label + " for vhost \"" + invocation.vhost() + "\" ...");
        new Listing(invocation, columns)
                .addAll(response.bodyOrThrow(CtlException.noVhost(invocation.vhost())))
                .printList();
    }

    private static Listing listForUser(Invocation invocation, String kind, String label, List<String> columns) {
        NodeResponse response =
                invocation.request("GET", PercentEncoding.path("users", invocation.argument(0), kind), null);
        invocation.printInfo("Listing " + label + " for user \"" + invocation.argument(0) + "\" ...");
        return new Listing(invocation, columns)
                .addAll(response.bodyOrThrow(UserVerbs.noSuchUser(invocation.argument(0))));
    }
}
