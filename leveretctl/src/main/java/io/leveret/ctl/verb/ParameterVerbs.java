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
import java.util.Map;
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
        return ValueFormatter.NODE_FACTORY.objectNode().set("value", PolicyVerbs.parseJson(json));
    }

    private static void set(Invocation invocation) {
        invocation.client().get("/node");
        invocation.printInfo(
                "Setting runtime parameter \"" + invocation.argument(1) + "\" for component \"" + invocation.argument(0)
                        + "\" to \"" + invocation.argument(2) + "\" in vhost \"" + invocation.vhost() + "\" ...");
        invocation
                .client()
                .request(
                        "PUT",
                        PercentEncoding.path(
                                "parameters", invocation.argument(0), invocation.vhost(), invocation.argument(1)),
                        valueBody(invocation.argument(2)))
                .bodyOrThrow(CtlException.noVhost(invocation.vhost()));
    }

    private static void clear(Invocation invocation) {
        invocation.client().get("/node");
        invocation.printInfo("Clearing runtime parameter \"" + invocation.argument(1) + "\" for component \""
                + invocation.argument(0) + "\" on vhost \"" + invocation.vhost() + "\" ...");
        requireFound(invocation
                .client()
                .request(
                        "DELETE",
                        PercentEncoding.path(
                                "parameters", invocation.argument(0), invocation.vhost(), invocation.argument(1)),
                        null));
    }

    private static void setGlobal(Invocation invocation) {
        invocation.client().get("/node");
        invocation.printInfo("Setting global runtime parameter \"" + invocation.argument(0) + "\" to \""
                + invocation.argument(1) + "\" ...");
        ControlClient.requireOk(invocation
                .client()
                .request(
                        "PUT",
                        PercentEncoding.path("global-parameters", invocation.argument(0)),
                        valueBody(invocation.argument(1))));
    }

    private static void clearGlobal(Invocation invocation) {
        invocation.client().get("/node");
        invocation.printInfo("Clearing global runtime parameter \"" + invocation.argument(0) + "\" ...");
        requireFound(invocation
                .client()
                .request("DELETE", PercentEncoding.path("global-parameters", invocation.argument(0)), null));
    }

    private static void requireFound(NodeResponse response) {
        response.bodyOrThrow(CtlException.error(CtlException.UNAVAILABLE, "Parameter does not exist"));
    }

    private static void list(Invocation invocation) {
        NodeResponse response = invocation.client().request("GET", "/parameters", null);
        invocation.printInfo("Listing runtime parameters for vhost \"" + invocation.vhost() + "\" ...");
        if (invocation
                .client()
                .request("GET", PercentEncoding.path("vhosts", invocation.vhost()), null)
                .isMissing()) {
            throw CtlException.noVhost(invocation.vhost());
        }
        Listing listing = new Listing(invocation, List.of("component", "name", "value"));
        ControlClient.requireOk(response).body().values().stream()
                .filter(element -> element.path("vhost").asString("").equals(invocation.vhost()))
                .forEach(element -> listing.add(Map.of(
                        "component",
                        element.path("component"),
                        "name",
                        element.path("name"),
                        "value",
                        ValueFormatter.toNode(ValueFormatter.sortedJson(element.path("value"))))));
        listing.printList();
    }

    private static void listGlobal(Invocation invocation) {
        JsonNode parameters = invocation.client().get("/global-parameters");
        invocation.printInfo("Listing global runtime parameters ...");
        Listing listing = new Listing(invocation, List.of("name", "value"));
        parameters.forEach(element -> listing.add(Map.of(
                "name",
                element.path("name"),
                "value",
                ValueFormatter.toNode(ValueFormatter.sortedJson(element.path("value"))))));
        listing.printList();
    }
}
