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
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for vhosts and their limits. */
final class VhostVerbs {
    private static final Set<String> COLUMNS =
            Set.of("name", "description", "tags", "default_queue_type", "tracing", "cluster_state");
    private static final List<String> LIMITS = List.of("max-connections", "max-queues");

    private static final Option[] METADATA = {
        Option.value("--description", "<description>", "A description of the virtual host")
                .or("-d"),
        Option.value("--tags", "<tag,...>", "Its tags, separated by commas"),
        Option.value("--default-queue-type", "<type>", "classic or quorum, for queues that are declared without a type")
    };

    private VhostVerbs() {}

    static List<Verb> all() {
        return List.of(
                Verb.of(
                                "restart_vhost",
                                Group.VHOSTS,
                                "Checks that a virtual host runs, as all of them do",
                                VhostVerbs::restartVhost)
                        .withOptions(Option.VHOST),
                Verb.of("add_vhost", Group.VHOSTS, "Creates a virtual host", VhostVerbs::add)
                        .withArguments("<vhost>")
                        .withOptions(METADATA),
                Verb.of(
                                "update_vhost_metadata",
                                Group.VHOSTS,
                                "Changes the description, tags or default queue type of a virtual host",
                                VhostVerbs::update)
                        .withArguments("<vhost>")
                        .withOptions(METADATA),
                Verb.of(
                        "reconcile_vhosts",
                        Group.VHOSTS,
                        "Has no effect: every virtual host runs on every node",
                        call -> {
                            call.client().get("/node");
                            call.say("All virtual hosts run on all running nodes");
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
        call.client().get("/node");
        call.say("Adding vhost \"" + call.argument(0) + "\" ...");
        save(call);
    }

    private static void update(Invocation call) {
        NodeResponse known = call.client().ask("GET", PercentEncoding.path("vhosts", call.argument(0)), null);
        call.say("Updating metadata of vhost \"" + call.argument(0) + "\" ...");
        if (known.isMissing()) {
            throw CtlException.noVhost(call.argument(0));
        }
        save(call);
    }

    private static void save(Invocation call) {
        ObjectNode body = ValueFormatter.NODES.objectNode();
        if (call.has("description")) {
            body.put("description", call.option("description"));
        }
        if (call.has("default-queue-type")) {
            body.put("default_queue_type", call.option("default-queue-type"));
        }
        if (call.has("tags")) {
            body.set(
                    "tags",
                    ValueFormatter.of(List.of(
                            call.options().getOrDefault("tags", "").strip().split("\\s*,\\s*"))));
        }
        ControlClient.accepted(call.client().ask("PUT", PercentEncoding.path("vhosts", call.argument(0)), body));
    }

    private static void delete(Invocation call) {
        call.client().get("/node");
        call.say("Deleting vhost \"" + call.argument(0) + "\" ...");
        call.client()
                .ask("DELETE", PercentEncoding.path("vhosts", call.argument(0)), null)
                .found(CtlException.noVhost(call.argument(0)));
    }

    private static void trace(Invocation call, boolean isOn) {
        call.say((isOn ? "Starting" : "Stopping") + " tracing for vhost \"" + call.vhost() + "\" ...");
        String path = PercentEncoding.path("vhosts", call.vhost());
        if (call.client().ask("GET", path, null).isMissing()) {
            throw CtlException.noVhost(call.vhost());
        }
        ControlClient.accepted(
                call.client().ask("PUT", path, ValueFormatter.NODES.objectNode().put("tracing", isOn)));
        call.conclude("Trace " + (isOn ? "enabled" : "disabled") + " for vhost " + call.vhost());
    }

    private static void setTags(Invocation call) {
        call.client().get("/node");
        List<String> tags = call.arguments().subList(1, call.arguments().size());
        call.say("Setting tags for virtual host \"" + call.argument(0) + "\" to [" + String.join(", ", tags) + "] ...");
        String path = PercentEncoding.path("vhosts", call.argument(0));
        if (call.client().ask("GET", path, null).isMissing()) {
            throw CtlException.error(CtlException.DATA, "Virtual host \"" + call.argument(0) + "\" does not exist");
        }
        JsonNode body = ValueFormatter.NODES.objectNode().set("tags", ValueFormatter.of(tags));
        ControlClient.accepted(call.client().ask("PUT", path, body));
    }

    private static void list(Invocation call) {
        List<String> columns = Listing.columns(call, List.of("name"), COLUMNS);
        JsonNode vhosts = call.client().get("/vhosts?disable_stats=true");
        call.say("Listing vhosts ...");
        new Listing(call, columns).addAll(vhosts).printStream();
    }

    private static void checkExists(Invocation call) {
        if (call.client()
                .ask("GET", PercentEncoding.path("vhosts", call.vhost()), null)
                .isMissing()) {
            throw CtlException.noVhost(call.vhost());
        }
    }

    private static void listLimits(Invocation call) {
        String path = call.has("global") ? "/vhost-limits" : PercentEncoding.path("vhost-limits", call.vhost());
        NodeResponse answer = call.client().ask("GET", path, null);
        call.say(
                call.has("global")
                        ? "Listing limits for all vhosts ..."
                        : "Listing limits for vhost \"" + call.vhost() + "\" ...");
        if (!call.has("global")) {
            checkExists(call);
        }
        JsonNode limits = ControlClient.accepted(answer).body();
        if (call.has("global") || call.isJson()) {
            Listing listing = new Listing(call, List.of("vhost", "limits"));
            limits.forEach(each -> listing.add(Map.of(
                    "vhost",
                    each.path("vhost"),
                    "limits",
                    ValueFormatter.of(ValueFormatter.sortedJson(each.path("value"))))));
            listing.printList();
            return;
        }
        JsonNode first = limits.path(0).path("value");
        call.print(first.isObject() && !first.isEmpty() ? ValueFormatter.sortedJson(first) : "");
    }

    private static void setLimits(Invocation call) {
        call.client().get("/node");
        call.say("Setting vhost limits to \"" + call.argument(0) + "\" for vhost \"" + call.vhost() + "\" ...");
        JsonNode limits = PolicyVerbs.parsed(call.argument(0));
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
                .forEach(entry -> ControlClient.accepted(call.client()
                        .ask(
                                "PUT",
                                PercentEncoding.path("vhost-limits", call.vhost(), entry.getKey()),
                                ValueFormatter.NODES.objectNode().set("value", entry.getValue()))));
    }

    private static void clearLimits(Invocation call) {
        call.client().get("/node");
        call.say("Clearing vhost \"" + call.vhost() + "\" limits ...");
        for (String limit : LIMITS) {
            call.client()
                    .ask("DELETE", PercentEncoding.path("vhost-limits", call.vhost(), limit), null)
                    .requireGone();
        }
    }

    private static void restartVhost(Invocation call) {
        boolean isMissing = call.client()
                .ask("GET", PercentEncoding.path("vhosts", call.vhost()), null)
                .isMissing();
        String where = "'" + call.vhost() + "' on node '" + call.node() + "'";
        call.say("Trying to restart vhost " + where + " ...");
        if (isMissing) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Failed to start vhost " + where + ": there is no such virtual host");
        }
        call.print("Vhost '" + call.vhost() + "' is already running on node '" + call.node() + "'");
    }
}
