package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.ParameterOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.ParameterDefinition;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for the runtime parameters of vhosts and of the cluster. */
public final class ParameterVerbs {

    private ParameterVerbs() {}

    public static List<Verb> all() {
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

    private static void set(Invocation call) {
        call.announce("Setting runtime parameter \"" + call.arg(1) + "\" for component \"" + call.arg(0) + "\" to \""
                + call.arg(2) + "\" in vhost \"" + call.vhost() + "\" ...");
        var request = ParameterOperations.SET.at(call.arg(0), call.vhost(), call.arg(1));
        List<String> warnings = isOperatorPolicy(call)
                        && PolicyVerbs.parseJson(call.arg(2)) instanceof ObjectNode policy
                ? PolicyPreviews.fetch(
                                call, PolicyPreviews.ofSave(call, PolicyOperations.OPERATOR, call.arg(1), policy))
                        .warnings()
                : List.of();
        call.request(request.withBody(valueBody(call.arg(2)))).bodyOrThrow(CtlException.noVhost(call.vhost()));
        warnings.forEach(call::warn);
        IneffectiveSettings.checkComponent(call.arg(0)).ifPresent(call::warn);
    }

    private static void clear(Invocation call) {
        call.announce("Clearing runtime parameter \"" + call.arg(1) + "\" for component \"" + call.arg(0)
                + "\" on vhost \"" + call.vhost() + "\" ...");
        List<String> warnings = isOperatorPolicy(call)
                ? PolicyPreviews.fetch(call, PolicyOperations.OPERATOR.previewDeletion.at(call.vhost(), call.arg(1)))
                        .warnings()
                : List.of();
        call.request(ParameterOperations.CLEAR.at(call.arg(0), call.vhost(), call.arg(1)))
                .bodyOrThrow("Parameter does not exist");
        warnings.forEach(call::warn);
    }

    private static boolean isOperatorPolicy(Invocation call) {
        return call.arg(0).equals(ParameterDefinition.OPERATOR_POLICY);
    }

    private static void setGlobal(Invocation call) {
        call.announce("Setting global runtime parameter \"" + call.arg(0) + "\" to \"" + call.arg(1) + "\" ...");
        call.send(ParameterOperations.SET_GLOBAL.at(call.arg(0)).withBody(valueBody(call.arg(1))));
    }

    private static void clearGlobal(Invocation call) {
        call.announce("Clearing global runtime parameter \"" + call.arg(0) + "\" ...");
        call.request(ParameterOperations.CLEAR_GLOBAL.at(call.arg(0))).bodyOrThrow("Parameter does not exist");
    }

    private static void list(Invocation call) {
        Response response = call.request(ParameterOperations.LIST.at());
        call.printInfo("Listing runtime parameters for vhost \"" + call.vhost() + "\" ...");
        VhostVerbs.checkExists(call);
        Listing listing = new Listing(call, List.of("component", "name", "value"));
        response.bodyOrThrow().values().stream()
                .filter(param -> param.path("vhost").asString("").equals(call.vhost()))
                .forEach(listing::addWithJsonValue);
        listing.printList();
    }

    private static void listGlobal(Invocation call) {
        JsonNode params = call.send(ParameterOperations.LIST_GLOBAL.at());
        call.printInfo("Listing global runtime parameters ...");
        Listing listing = new Listing(call, List.of("name", "value"));
        params.forEach(listing::addWithJsonValue);
        listing.printList();
    }
}
