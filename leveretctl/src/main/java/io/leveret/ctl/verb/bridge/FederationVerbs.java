package io.leveret.ctl.verb.bridge;

import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.command.Group;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.model.api.BridgeOperations;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Commands for federation links, which are created by {@code set_parameter federation-upstream} and a policy. */
public final class FederationVerbs {
    /** Maps column names to API field names. */
    private static final Map<String, String> COLUMNS = new TreeMap<>(Map.ofEntries(
            Map.entry("consumer_tag", "consumer_tag"),
            Map.entry("error", "error"),
            Map.entry("exchange", "exchange"),
            Map.entry("id", "id"),
            Map.entry("last_changed", "timestamp"),
            Map.entry("node", "node"),
            Map.entry("queue", "queue"),
            Map.entry("status", "status"),
            Map.entry("type", "type"),
            Map.entry("upstream", "upstream"),
            Map.entry("upstream_exchange", "upstream_exchange"),
            Map.entry("upstream_queue", "upstream_queue"),
            Map.entry("uri", "uri"),
            Map.entry("vhost", "vhost")));

    private FederationVerbs() {}

    public static List<Verb> all() {
        return List.of(
                Verb.of(
                                "federation_status",
                                Group.FEDERATION,
                                "Displays federation link status",
                                FederationVerbs::status)
                        .withOptions(Option.flag("--only-down", "Lists only the links that are not running")),
                Verb.of(
                                "restart_federation_link",
                                Group.FEDERATION,
                                "Restarts a running federation link",
                                FederationVerbs::restart)
                        .withArguments("<link_id>"));
    }

    private static void status(Invocation call) {
        call.printInfo("Listing federation links on node " + call.node() + "...");
        Listing listing = new Listing(call, List.copyOf(COLUMNS.keySet()));
        for (JsonNode link : call.send(BridgeOperations.LINKS.at())) {
            if (call.has("only-down") && link.path("status").asString().equals("running")) {
                continue;
            }
            Map<String, JsonNode> row = new TreeMap<>();
            COLUMNS.forEach((column, field) -> {
                JsonNode value = link.path(field);
                row.put(column, value.isMissingNode() ? JsonNodeFactory.instance.stringNode("") : value);
            });
            listing.add(row);
        }
        listing.printList();
    }

    private static void restart(Invocation call) {
        String id = call.arg(0);
        call.printInfo("Restarting federation link " + id + " on node " + call.node());
        for (JsonNode link : call.send(BridgeOperations.LINKS.at())) {
            if (link.path("id").asString().equals(id)) {
                call.send(BridgeOperations.RESTART_LINK.at(link.path("vhost").asString(), id));
                return;
            }
        }
        throw CtlException.error(CtlException.UNAVAILABLE, "Link with the given ID was not found");
    }
}
