package io.leveret.ctl.verb.bridge;

import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.ValueFormatter;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Prints the section of {@code passive status} for the vhosts that are active in this cluster. */
final class FollowerTable {
    private static final List<String> COLUMNS =
            List.of("vhost", "role", "follower", "state", "lag_seconds", "last_seen_seconds", "reason");

    private FollowerTable() {}

    /** Prints one row per follower (a passive cluster that replicates a vhost), or one for a vhost without any. */
    static void print(Invocation call, List<JsonNode> vhosts) {
        List<JsonNode> rows = new ArrayList<>();
        for (JsonNode vhost : vhosts) {
            for (JsonNode follower : vhost.path("followers")) {
                ObjectNode row = row(vhost)
                        .put("follower", follower.path("name").asString())
                        .put("state", follower.path("state").asString())
                        .put("last_seen_seconds", follower.path("last_seen_ms").asLong() / 1000)
                        .put("reason", follower.path("reason").asString(""));
                rows.add(
                        follower.has("lag_ms")
                                ? row.put("lag_seconds", follower.path("lag_ms").asLong() / 1000)
                                : row);
            }
            if (vhost.path("followers").isEmpty()) {
                rows.add(row(vhost)
                        .put(
                                "reason",
                                vhost.has("followers")
                                        ? "no passive cluster is in contact"
                                        : "this node runs an older release, which does not know its followers"));
            }
        }
        new Listing(call, COLUMNS).addAll(rows).printList();
    }

    private static ObjectNode row(JsonNode vhost) {
        return ValueFormatter.newObject()
                .put("vhost", vhost.path("vhost").asString())
                .put("role", vhost.path("role").asString());
    }
}
