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

    private static JsonNode value(String json) {
        return ValueFormatter.NODES.objectNode().set("value", PolicyVerbs.parsed(json));
    }

    private static void set(Invocation call) {
        call.client().get("/node");
        call.say("Setting runtime parameter \"" + call.argument(1) + "\" for component \"" + call.argument(0)
                + "\" to \"" + call.argument(2) + "\" in vhost \"" + call.vhost() + "\" ...");
        call.client()
                .ask(
                        "PUT",
                        PercentEncoding.path("parameters", call.argument(0), call.vhost(), call.argument(1)),
                        value(call.argument(2)))
                .found(CtlException.noVhost(call.vhost()));
    }

    private static void clear(Invocation call) {
        call.client().get("/node");
        call.say("Clearing runtime parameter \"" + call.argument(1) + "\" for component \"" + call.argument(0)
                + "\" on vhost \"" + call.vhost() + "\" ...");
        cleared(call.client()
                .ask(
                        "DELETE",
                        PercentEncoding.path("parameters", call.argument(0), call.vhost(), call.argument(1)),
                        null));
    }

    private static void setGlobal(Invocation call) {
        call.client().get("/node");
        call.say("Setting global runtime parameter \"" + call.argument(0) + "\" to \"" + call.argument(1) + "\" ...");
        ControlClient.accepted(call.client()
                .ask("PUT", PercentEncoding.path("global-parameters", call.argument(0)), value(call.argument(1))));
    }

    private static void clearGlobal(Invocation call) {
        call.client().get("/node");
        call.say("Clearing global runtime parameter \"" + call.argument(0) + "\" ...");
        cleared(call.client().ask("DELETE", PercentEncoding.path("global-parameters", call.argument(0)), null));
    }

    private static void cleared(NodeResponse answer) {
        answer.found(CtlException.error(CtlException.UNAVAILABLE, "Parameter does not exist"));
    }

    private static void list(Invocation call) {
        NodeResponse answer = call.client().ask("GET", "/parameters", null);
        call.say("Listing runtime parameters for vhost \"" + call.vhost() + "\" ...");
        if (call.client()
                .ask("GET", PercentEncoding.path("vhosts", call.vhost()), null)
                .isMissing()) {
            throw CtlException.noVhost(call.vhost());
        }
        Listing listing = new Listing(call, List.of("component", "name", "value"));
        ControlClient.accepted(answer).body().values().stream()
                .filter(each -> each.path("vhost").asString("").equals(call.vhost()))
                .forEach(each -> listing.add(Map.of(
                        "component",
                        each.path("component"),
                        "name",
                        each.path("name"),
                        "value",
                        ValueFormatter.of(ValueFormatter.sortedJson(each.path("value"))))));
        listing.printList();
    }

    private static void listGlobal(Invocation call) {
        JsonNode parameters = call.client().get("/global-parameters");
        call.say("Listing global runtime parameters ...");
        Listing listing = new Listing(call, List.of("name", "value"));
        parameters.forEach(each -> listing.add(Map.of(
                "name", each.path("name"), "value", ValueFormatter.of(ValueFormatter.sortedJson(each.path("value"))))));
        listing.printList();
    }
}
