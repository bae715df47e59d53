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
import tools.jackson.databind.JsonNode;

/** Commands for the runtime parameters of vhosts and of the cluster. */
final class ParameterVerbs {

    private ParameterVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "clear_global_parameter",
                                Group.PARAMETERS,
                                "Clears a global runtime parameter",
                                ParameterVerbs::clearGlobal)
                        .withArguments("<name>"),
                Verb.of("clear_parameter", Group.PARAMETERS, "Clears a runtime parameter", ParameterVerbs::clear)
                        .withArguments("<component_name> <name>")
                        .withOptions(Option.VHOST),
                Verb.of(
                        "list_global_parameters",
                        Group.PARAMETERS,
                        "Lists global runtime parameters",
                        ParameterVerbs::listGlobal),
                Verb.of(
                                "list_parameters",
                                Group.PARAMETERS,
                                "Lists runtime parameters for a virtual host",
                                ParameterVerbs::list)
                        .withOptions(Option.VHOST),
                Verb.of("set_global_parameter", Group.PARAMETERS, "Sets a runtime parameter", ParameterVerbs::setGlobal)
                        .withArguments("<name> <value>"),
                Verb.of("set_parameter", Group.PARAMETERS, "Sets a runtime parameter", ParameterVerbs::set)
                        .withArguments("<component_name> <name> <value>")
                        .withOptions(Option.VHOST));
    }

    private static JsonNode valueBody(String json) {
        return ValueFormatter.newObject().set("value", PolicyVerbs.parseJson(json));
    }

    private static void set(Invocation invocation) {
        invocation.announce(
                "Setting runtime parameter \"" + invocation.argument(1) + "\" for component \"" + invocation.argument(0)
                        + "\" to \"" + invocation.argument(2) + "\" in vhost \"" + invocation.vhost() + "\" ...");
        invocation
                .request(
                        "PUT",
                        PercentEncoding.path(
                                "parameters", invocation.argument(0), invocation.vhost(), invocation.argument(1)),
                        valueBody(invocation.argument(2)))
                .bodyOrThrow(CtlException.noVhost(invocation.vhost()));
    }

    private static void clear(Invocation invocation) {
        invocation.announce("Clearing runtime parameter \"" + invocation.argument(1) + "\" for component \""
                + invocation.argument(0) + "\" on vhost \"" + invocation.vhost() + "\" ...");
        requireFound(invocation.request(
                "DELETE",
                PercentEncoding.path("parameters", invocation.argument(0), invocation.vhost(), invocation.argument(1)),
                null));
    }

    private static void setGlobal(Invocation invocation) {
        invocation.announce("Setting global runtime parameter \"" + invocation.argument(0) + "\" to \""
                + invocation.argument(1) + "\" ...");
        invocation.call(
                "PUT",
                PercentEncoding.path("global-parameters", invocation.argument(0)),
                valueBody(invocation.argument(1)));
    }

    private static void clearGlobal(Invocation invocation) {
        invocation.announce("Clearing global runtime parameter \"" + invocation.argument(0) + "\" ...");
        requireFound(
                invocation.request("DELETE", PercentEncoding.path("global-parameters", invocation.argument(0)), null));
    }

    private static void requireFound(NodeResponse response) {
        response.bodyOrThrow(CtlException.error(CtlException.UNAVAILABLE, "Parameter does not exist"));
    }

    private static void list(Invocation invocation) {
        NodeResponse response = invocation.request("GET", "/parameters", null);
        invocation.printInfo("Listing runtime parameters for vhost \"" + invocation.vhost() + "\" ...");
        VhostVerbs.checkExists(invocation);
        Listing listing = new Listing(invocation, List.of("component", "name", "value"));
        ControlClient.requireOk(response).body().values().stream()
                .filter(element -> element.path("vhost").asString("").equals(invocation.vhost()))
                .forEach(listing::addWithJsonValue);
        listing.printList();
    }

    private static void listGlobal(Invocation invocation) {
        JsonNode parameters = invocation.client().get("/global-parameters");
        invocation.printInfo("Listing global runtime parameters ...");
        Listing listing = new Listing(invocation, List.of("name", "value"));
        parameters.forEach(listing::addWithJsonValue);
        listing.printList();
    }
}
