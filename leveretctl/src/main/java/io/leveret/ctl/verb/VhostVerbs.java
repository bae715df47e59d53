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
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Commands for vhosts and their limits. */
final class VhostVerbs {
    private static final Set<String> COLUMNS =
            Set.of("name", "description", "tags", "default_queue_type", "tracing", "cluster_state");
    private static final List<String> LIMITS = List.of("max-connections", "max-queues");

    private static final Option[] METADATA_OPTIONS = {
        Option.withValue("--description", "<description>", "A description of the virtual host")
                .withAlias("-d"),
        Option.withValue("--tags", "<tag,...>", "Its tags, separated by commas"),
        Option.withValue(
                "--default-queue-type", "<type>", "classic or quorum, for queues that are declared without a type")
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
                        invocation -> {
                            invocation.announce("All virtual hosts run on all running nodes");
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
                                invocation -> trace(invocation, false))
                        .withOptions(Option.VHOST),
                Verb.of(
                                "trace_on",
                                Group.VHOSTS,
                                "Copies all messages that clients publish or get to the exchange amq.rabbitmq.trace",
                                invocation -> trace(invocation, true))
                        .withOptions(Option.VHOST));
    }

    private static void add(Invocation invocation) {
        invocation.announce("Adding vhost \"" + invocation.argument(0) + "\" ...");
        save(invocation);
    }

    private static void update(Invocation invocation) {
        NodeResponse existing = invocation.request("GET", PercentEncoding.path("vhosts", invocation.argument(0)), null);
        invocation.printInfo("Updating metadata of vhost \"" + invocation.argument(0) + "\" ...");
        if (existing.isMissing()) {
            throw CtlException.noVhost(invocation.argument(0));
        }
        save(invocation);
    }

    private static void save(Invocation invocation) {
        ObjectNode body = ValueFormatter.newObject();
        if (invocation.has("description")) {
            body.put("description", invocation.option("description"));
        }
        if (invocation.has("default-queue-type")) {
            body.put("default_queue_type", invocation.option("default-queue-type"));
        }
        if (invocation.has("tags")) {
            body.set(
                    "tags",
                    ValueFormatter.toNode(List.of(invocation
                            .options()
                            .getOrDefault("tags", "")
                            .strip()
                            .split("\\s*,\\s*"))));
        }
        invocation.call("PUT", PercentEncoding.path("vhosts", invocation.argument(0)), body);
    }

    private static void delete(Invocation invocation) {
        invocation.announce("Deleting vhost \"" + invocation.argument(0) + "\" ...");
        invocation
                .request("DELETE", PercentEncoding.path("vhosts", invocation.argument(0)), null)
                .bodyOrThrow(CtlException.noVhost(invocation.argument(0)));
    }

    private static void trace(Invocation invocation, boolean isEnabled) {
        invocation.printInfo(
                (isEnabled ? "Starting" : "Stopping") + " tracing for vhost \"" + invocation.vhost() + "\" ...");
        checkExists(invocation);
        String path = PercentEncoding.path("vhosts", invocation.vhost());
        invocation.call("PUT", path, ValueFormatter.newObject().put("tracing", isEnabled));
        invocation.printOutcome("Trace " + (isEnabled ? "enabled" : "disabled") + " for vhost " + invocation.vhost());
    }

    private static void setTags(Invocation invocation) {
        invocation.client().get("/node");
        List<String> tags =
                invocation.arguments().subList(1, invocation.arguments().size());
        invocation.printInfo("Setting tags for virtual host \"" + invocation.argument(0) + "\" to ["
                + String.join(", ", tags) + "] ...");
        String path = PercentEncoding.path("vhosts", invocation.argument(0));
        if (invocation.request("GET", path, null).isMissing()) {
            throw CtlException.error(
                    CtlException.DATA_ERROR, "Virtual host \"" + invocation.argument(0) + "\" does not exist");
        }
        JsonNode body = ValueFormatter.newObject().set("tags", ValueFormatter.toNode(tags));
        invocation.call("PUT", path, body);
    }

    private static void list(Invocation invocation) {
        List<String> columns = Listing.requestedColumns(invocation, List.of("name"), COLUMNS);
        JsonNode vhosts = invocation.client().get("/vhosts?disable_stats=true");
        invocation.printInfo("Listing vhosts ...");
        new Listing(invocation, columns).addAll(vhosts).printStream();
    }

    static void checkExists(Invocation invocation) {
        if (invocation
                .request("GET", PercentEncoding.path("vhosts", invocation.vhost()), null)
                .isMissing()) {
            throw CtlException.noVhost(invocation.vhost());
        }
    }

    private static void listLimits(Invocation invocation) {
        String path =
                invocation.has("global") ? "/vhost-limits" : PercentEncoding.path("vhost-limits", invocation.vhost());
        NodeResponse response = invocation.request("GET", path, null);
        invocation.printInfo(
                invocation.has("global")
                        ? "Listing limits for all vhosts ..."
                        : "Listing limits for vhost \"" + invocation.vhost() + "\" ...");
        if (!invocation.has("global")) {
            checkExists(invocation);
        }
        JsonNode limits = ControlClient.requireOk(response).body();
        if (invocation.has("global") || invocation.isJson()) {
            Listing listing = new Listing(invocation, List.of("vhost", "limits"));
            limits.forEach(listing::addWithJsonValue);
            listing.printList();
            return;
        }
        JsonNode first = limits.path(0).path("value");
        invocation.print(first.isObject() && !first.isEmpty() ? ValueFormatter.sortedJson(first) : "");
    }

    private static void setLimits(Invocation invocation) {
        invocation.announce("Setting vhost limits to \"" + invocation.argument(0) + "\" for vhost \""
                + invocation.vhost() + "\" ...");
        JsonNode limits = PolicyVerbs.parseJson(invocation.argument(0));
        checkExists(invocation);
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
                .forEach(entry -> ControlClient.requireOk(invocation.request(
                        "PUT",
                        PercentEncoding.path("vhost-limits", invocation.vhost(), entry.getKey()),
                        ValueFormatter.newObject().set("value", entry.getValue()))));
    }

    private static void clearLimits(Invocation invocation) {
        invocation.announce("Clearing vhost \"" + invocation.vhost() + "\" limits ...");
        for (String limit : LIMITS) {
            invocation
                    .request("DELETE", PercentEncoding.path("vhost-limits", invocation.vhost(), limit), null)
                    .requireOkOrMissing();
        }
    }

    private static void restartVhost(Invocation invocation) {
        boolean isMissing = invocation
                .request("GET", PercentEncoding.path("vhosts", invocation.vhost()), null)
                .isMissing();
        String location = "'" + invocation.vhost() + "' on node '" + invocation.node() + "'";
        invocation.printInfo("Trying to restart vhost " + location + " ...");
        if (isMissing) {
            throw CtlException.error(
                    CtlException.SOFTWARE, "Failed to start vhost " + location + ": there is no such virtual host");
        }
        invocation.print("Vhost '" + invocation.vhost() + "' is already running on node '" + invocation.node() + "'");
    }
}
