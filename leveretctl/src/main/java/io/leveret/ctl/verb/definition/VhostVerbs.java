package io.leveret.ctl.verb.definition;

import io.leveret.ctl.client.ControlClient.Response;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.ValueFormatter;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.Operation;
import io.leveret.model.api.VhostOperations;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for vhosts and their limits. */
public final class VhostVerbs {
    private static final Set<String> COLUMNS = Set.of(
            "name", "description", "tags", "default_queue_type", "tracing", "cluster_state", "protected_from_deletion");
    private static final List<String> LIMITS = List.of("max-connections", "max-queues");

    private static final Option[] METADATA_OPTIONS = {
        Option.withValue("--description", "<description>", "A description of the virtual host")
                .withAlias("-d"),
        Option.withValue("--tags", "<tag,...>", "Its tags, separated by commas"),
        Option.withValue(
                "--default-queue-type", "<type>", "classic or quorum, for queues that are declared without a type")
    };

    private VhostVerbs() {}

    public static List<Verb> all() {
        return Stream.concat(commonVerbs().stream(), protectionVerbs().stream()).toList();
    }

    private static List<Verb> protectionVerbs() {
        return List.of(
                Verb.of(
                                "enable_vhost_deletion_protection",
                                Group.VHOSTS,
                                "Protects a virtual host from deletion",
                                call -> setProtection(
                                        call, VhostOperations.PROTECT, "Protecting virtual host \"%s\" from removal"))
                        .withArguments("<vhost>"),
                Verb.of(
                                "disable_vhost_deletion_protection",
                                Group.VHOSTS,
                                "Allows a virtual host to be deleted again",
                                call -> setProtection(
                                        call,
                                        VhostOperations.UNPROTECT,
                                        "Removing deletion protection from virtual host \"%s\""))
                        .withArguments("<vhost>"));
    }

    private static List<Verb> commonVerbs() {
        return List.of(
                Verb.of(
                                "restart_vhost",
                                Group.VHOSTS,
                                "Checks that a virtual host runs, as all of them do",
                                VhostVerbs::restartVhost)
                        .withOptions(Option.VHOST),
                Verb.of("add_vhost", Group.VHOSTS, "Creates a virtual host", VhostVerbs::add)
                        .withArguments("<vhost>")
                        .withOptions(METADATA_OPTIONS),
                Verb.of(
                                "update_vhost_metadata",
                                Group.VHOSTS,
                                "Changes the description, tags or default queue type of a virtual host",
                                VhostVerbs::update)
                        .withArguments("<vhost>")
                        .withOptions(METADATA_OPTIONS),
                Verb.of(
                        "reconcile_vhosts",
                        Group.VHOSTS,
                        "Has no effect: every virtual host runs on every node",
                        call -> {
                            call.announce("All virtual hosts run on all running nodes");
                        }),
                Verb.of("clear_vhost_limits", Group.VHOSTS, "Clears virtual host limits", VhostVerbs::clearLimits)
                        .withOptions(Option.VHOST),
                Verb.of("delete_vhost", Group.VHOSTS, "Deletes a virtual host", VhostVerbs::delete)
                        .withArguments("<vhost>"),
                Verb.of(
                                "list_vhost_limits",
                                Group.VHOSTS,
                                "Displays configured virtual host limits",
                                VhostVerbs::listLimits)
                        .withOptions(Option.VHOST, Option.flag("--global", "Lists the limits of all virtual hosts")),
                Verb.of("list_vhosts", Group.VHOSTS, "Lists virtual hosts", VhostVerbs::list)
                        .withColumns(COLUMNS),
                Verb.of("set_vhost_limits", Group.VHOSTS, "Sets virtual host limits", VhostVerbs::setLimits)
                        .withArguments("<definition>")
                        .withOptions(Option.VHOST),
                Verb.of("set_vhost_tags", Group.VHOSTS, "Sets virtual host tags", VhostVerbs::setTags)
                        .withArguments("<vhost> <tag> [...]", 1, Verb.ANY_NUMBER),
                Verb.of(
                                "trace_off",
                                Group.VHOSTS,
                                "Stops copying messages to the exchange amq.rabbitmq.trace",
                                call -> trace(call, false))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "trace_on",
                                Group.VHOSTS,
                                "Copies all messages that clients publish or get to the exchange amq.rabbitmq.trace",
                                call -> trace(call, true))
                        .withOptions(Option.VHOST));
    }

    private static void add(Invocation call) {
        call.announce("Adding vhost \"" + call.arg(0) + "\" ...");
        save(call);
    }

    private static void update(Invocation call) {
        Response existing = call.request(VhostOperations.GET.at(call.arg(0)));
        call.printInfo("Updating metadata of vhost \"" + call.arg(0) + "\" ...");
        existing.requireFound(CtlException.noVhost(call.arg(0)));
        save(call);
    }

    private static void save(Invocation call) {
        ObjectNode body = ValueFormatter.newObject();
        if (call.has("description")) {
            body.put("description", call.option("description"));
        }
        if (call.has("default-queue-type")) {
            body.put("default_queue_type", call.option("default-queue-type"));
        }
        if (call.has("tags")) {
            body.set(
                    "tags",
                    ValueFormatter.toNode(List.of(
                            call.options().getOrDefault("tags", "").strip().split("\\s*,\\s*"))));
        }
        call.send(VhostOperations.SAVE.at(call.arg(0)).withBody(body));
    }

    private static void delete(Invocation call) {
        call.announce("Deleting vhost \"" + call.arg(0) + "\" ...");
        Response response = call.request(VhostOperations.DELETE.at(call.arg(0)));
        if (response.status() == 412) {
            throw CtlException.error(CtlException.DATA_ERROR, response.reason());
        }
        response.bodyOrThrow(CtlException.noVhost(call.arg(0)));
    }

    private static void setProtection(Invocation call, Operation<?> operation, String progress) {
        Response existing = call.request(VhostOperations.GET.at(call.arg(0)).withoutStats());
        call.printInfo(progress.replace("%s", call.arg(0)) + " by updating its metadata...");
        existing.bodyOrThrow(CtlException.noVhost(call.arg(0)));
        call.send(operation.at(call.arg(0)));
    }

    private static void trace(Invocation call, boolean isEnabled) {
        call.printInfo((isEnabled ? "Starting" : "Stopping") + " tracing for vhost \"" + call.vhost() + "\" ...");
        checkExists(call);
        call.send(VhostOperations.SAVE.at(call.vhost()).withBody(Map.of("tracing", isEnabled)));
        call.printOutcome("Trace " + (isEnabled ? "enabled" : "disabled") + " for vhost " + call.vhost());
    }

    private static void setTags(Invocation call) {
        List<String> tags = call.args().subList(1, call.args().size());
        call.announce("Setting tags for virtual host \"" + call.arg(0) + "\" to [" + String.join(", ", tags) + "] ...");
        call.request(VhostOperations.GET.at(call.arg(0)))
                .requireFound(CtlException.error(
                        CtlException.DATA_ERROR, "Virtual host \"" + call.arg(0) + "\" does not exist"));
        JsonNode body = ValueFormatter.newObject().set("tags", ValueFormatter.toNode(tags));
        call.send(VhostOperations.SAVE.at(call.arg(0)).withBody(body));
    }

    private static void list(Invocation call) {
        List<String> columns = Listing.requestedColumns(call, List.of("name"), COLUMNS);
        JsonNode vhosts = call.send(VhostOperations.LIST.at().withoutStats());
        call.printInfo("Listing vhosts ...");
        new Listing(call, columns).addAll(vhosts).printStream();
    }

    public static void checkExists(Invocation call) {
        call.request(VhostOperations.GET.at(call.vhost())).requireFound(CtlException.noVhost(call.vhost()));
    }

    private static void listLimits(Invocation call) {
        Response response = call.request(
                call.has("global") ? VhostOperations.ALL_LIMITS.at() : VhostOperations.LIMITS.at(call.vhost()));
        call.printInfo(
                call.has("global")
                        ? "Listing limits for all vhosts ..."
                        : "Listing limits for vhost \"" + call.vhost() + "\" ...");
        if (!call.has("global")) {
            checkExists(call);
        }
        JsonNode limits = response.bodyOrThrow();
        if (call.has("global") || call.isJson()) {
            Listing listing = new Listing(call, List.of("vhost", "limits"));
            limits.forEach(listing::addWithJsonValue);
            listing.printList();
            return;
        }
        JsonNode first = limits.path(0).path("value");
        call.print(first.isObject() && !first.isEmpty() ? ValueFormatter.sortedJson(first) : "");
    }

    private static void setLimits(Invocation call) {
        call.announce("Setting vhost limits to \"" + call.arg(0) + "\" for vhost \"" + call.vhost() + "\" ...");
        JsonNode limits = PolicyVerbs.parseJson(call.arg(0));
        checkExists(call);
        limits.properties().stream()
                .filter(entry -> !LIMITS.contains(entry.getKey()))
                .findFirst()
                .ifPresent(entry -> {
                    throw CtlException.error(
                            CtlException.UNAVAILABLE,
                            "Validation failed\n\nUnrecognised terms [{<<\"" + entry.getKey() + "\">>,"
                                    + entry.getValue() + "}] in limits\n");
                });
        limits.properties()
                .forEach(entry -> call.send(VhostOperations.SET_LIMIT
                        .at(call.vhost(), entry.getKey())
                        .withBody(ValueFormatter.newObject().set("value", entry.getValue()))));
    }

    private static void clearLimits(Invocation call) {
        call.announce("Clearing vhost \"" + call.vhost() + "\" limits ...");
        for (String limit : LIMITS) {
            call.request(VhostOperations.CLEAR_LIMIT.at(call.vhost(), limit)).requireOkOrMissing();
        }
    }

    private static void restartVhost(Invocation call) {
        boolean isMissing = call.request(VhostOperations.GET.at(call.vhost())).isMissing();
        String location = "'" + call.vhost() + "' on node '" + call.node() + "'";
        call.printInfo("Trying to restart vhost " + location + " ...");
        if (isMissing) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Failed to start vhost " + location + ": there is no such virtual host");
        }
        call.print("Vhost '" + call.vhost() + "' is already running on node '" + call.node() + "'");
    }
}
