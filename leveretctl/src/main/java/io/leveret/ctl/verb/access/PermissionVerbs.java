package io.leveret.ctl.verb.access;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PermissionOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for permissions and topic permissions. */
public final class PermissionVerbs {
    private static final List<String> COLUMNS_BY_USER = List.of("user", "configure", "write", "read");
    private static final List<String> COLUMNS_BY_VHOST = List.of("vhost", "configure", "write", "read");
    private static final List<String> TOPIC_COLUMNS_BY_USER = List.of("user", "exchange", "write", "read");
    private static final List<String> TOPIC_COLUMNS_BY_VHOST = List.of("vhost", "exchange", "write", "read");

    private static final Pattern INVALID_REGEX_ERROR = Pattern.compile(
            "\\w+ '(.*)' should be a regular expression but is invalid:\\s*\\{\"(.*)\",\\s*(\\d+)\\}", Pattern.DOTALL);

    private PermissionVerbs() {}

    public static List<Verb> all() {
        return Stream.concat(updateVerbs().stream(), listVerbs().stream()).toList();
    }

    private static List<Verb> listVerbs() {
        return List.of(
                Verb.of(
                                "list_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user permissions in a virtual host",
                                call -> listForVhost(call, false))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists topic permissions in a virtual host",
                                call -> listForVhost(call, true))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "list_user_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists permissions of a user across all virtual hosts",
                                call -> listForUser(call, false).printList())
                        .withArguments("<username>"),
                Verb.of(
                                "list_user_topic_permissions",
                                Group.ACCESS_CONTROL,
                                "Lists user topic permissions",
                                call -> listForUser(call, true).printWithoutHeader())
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

    private static void checkUserExists(Invocation call) {
        Response user = call.request(UserOperations.GET.at(call.arg(0)));
        user.requireFound(CtlException.error(CtlException.NO_USER, "User " + call.arg(0) + " does not exist"));
    }

    /** Fails if the user or the vhost does not exist, with a different message and exit code for each case. */
    private static void checkUserAndVhostExist(Invocation call) {
        checkUserExists(call);
        Response vhost = call.request(VhostOperations.GET.at(call.vhost()));
        vhost.requireFound(
                CtlException.error(CtlException.UNAVAILABLE, "Virtual host " + call.vhost() + " does not exist"));
    }

    private static void set(Invocation call) {
        call.announce("Setting permissions for user \"" + call.arg(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkUserAndVhostExist(call);
        putPermissions(call, call.vhost());
    }

    private static void setGlobally(Invocation call) {
        JsonNode vhosts = call.send(VhostOperations.LIST.at().withoutStats());
        call.printInfo("Setting permissions for user \"" + call.arg(0) + "\" in all virtual hosts ...");
        checkUserExists(call);
        vhosts.forEach(vhost -> putPermissions(call, vhost.path("name").asString("")));
    }

    private static void putPermissions(Invocation call, String vhost) {
        ObjectNode body = ValueFormatter.newObject()
                .put("configure", call.arg(1))
                .put("write", call.arg(2))
                .put("read", call.arg(3));
        requireAccepted(
                call.request(PermissionOperations.SET.at(vhost, call.arg(0)).withBody(body)));
    }

    /** Throws on an error response. An invalid regex is reported in RabbitMQ's format, which scripts expect. */
    private static void requireAccepted(Response response) {
        Matcher matcher = INVALID_REGEX_ERROR.matcher(response.isOk() ? "" : response.reason());
        if (matcher.matches()) {
            throw CtlException.error(
                    CtlException.UNAVAILABLE,
                    "{:invalid_regexp, '" + matcher.group(1) + "', {'" + matcher.group(2) + "', " + matcher.group(3)
                            + "}}");
        }
        response.bodyOrThrow();
    }

    private static void setTopic(Invocation call) {
        call.announce("Setting topic permissions on \"" + call.arg(1) + "\" for user \"" + call.arg(0)
                + "\" in vhost \"" + call.vhost() + "\" ...");
        checkUserAndVhostExist(call);
        ObjectNode body = ValueFormatter.newObject()
                .put("exchange", call.arg(1))
                .put("write", call.arg(2))
                .put("read", call.arg(3));
        requireAccepted(call.request(
                PermissionOperations.SET_TOPIC.at(call.vhost(), call.arg(0)).withBody(body)));
    }

    private static void clear(Invocation call) {
        call.announce("Clearing permissions for user \"" + call.arg(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkUserAndVhostExist(call);

        call.request(PermissionOperations.CLEAR.at(call.vhost(), call.arg(0))).requireOkOrMissing();
    }

    private static void clearTopic(Invocation call) {
        boolean hasExchange = call.args().size() > 1;
        call.announce("Clearing topic permissions " + (hasExchange ? "on \"" + call.arg(1) + "\" " : "") + "for user \""
                + call.arg(0) + "\" in vhost \"" + call.vhost() + "\" ...");
        checkUserAndVhostExist(call);
        Call<?> request = hasExchange
                ? PermissionOperations.CLEAR_TOPIC.at(call.vhost(), call.arg(0), call.arg(1))
                : PermissionOperations.CLEAR_TOPICS.at(call.vhost(), call.arg(0));
        call.request(request).requireOkOrMissing();
    }

    private static void listForVhost(Invocation call, boolean isTopic) {
        var operation = isTopic ? VhostOperations.TOPIC_PERMISSIONS : VhostOperations.PERMISSIONS;
        Response response = call.request(operation.at(call.vhost()));
        call.printInfo("Listing " + (isTopic ? "topic " : "") + "permissions for vhost \"" + call.vhost() + "\" ...");
        new Listing(call, isTopic ? TOPIC_COLUMNS_BY_USER : COLUMNS_BY_USER)
                .addAll(response.bodyOrThrow(CtlException.noVhost(call.vhost())))
                .printList();
    }

    private static Listing listForUser(Invocation call, boolean isTopic) {
        var operation = isTopic ? UserOperations.TOPIC_PERMISSIONS : UserOperations.PERMISSIONS;
        Response response = call.request(operation.at(call.arg(0)));
        call.printInfo("Listing " + (isTopic ? "topic " : "") + "permissions for user \"" + call.arg(0) + "\" ...");
        return new Listing(call, isTopic ? TOPIC_COLUMNS_BY_VHOST : COLUMNS_BY_VHOST)
                .addAll(response.bodyOrThrow(UserVerbs.noSuchUser(call.arg(0))));
    }
}
