package io.leveret.admin.shovel;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.ShovelView;
import org.jspecify.annotations.Nullable;

/** A row of the shovel list. */
public record ShovelRow(ShovelView shovel, ClusterState cluster) {
    /** Describes the source, such as {@code queue orders at amqp://}. */
    public String source() {
        return describeEndpoint(shovel.sourceQueue(), shovel.sourceExchange(), shovel.sourceUri());
    }

    public String target() {
        return describeEndpoint(shovel.targetQueue(), shovel.targetExchange(), shovel.targetUri());
    }

    private static String describeEndpoint(@Nullable String queue, @Nullable String exchange, @Nullable String uri) {
        String endpoint = queue != null
                ? "queue " + queue
                : exchange != null ? "exchange " + Formats.exchange(exchange) : "the exchange of each message";
        return uri == null ? endpoint : endpoint + " at " + uri;
    }

    public Pill state() {
        return switch (shovel.state()) {
            case "running" ->
                "blocked".equals(shovel.blockedStatus())
                        ? new Pill("warn", "blocked", "The destination has a resource alarm, or refuses a message")
                        : Pill.of("ok", "running");
            case "terminated" -> new Pill("bad", "terminated", "The last attempt failed. The shovel tries again");
            case "paused" -> Pill.of("", "paused");
            default -> Pill.of("busy", shovel.state());
        };
    }

    public boolean isPaused() {
        return shovel.state().equals("paused");
    }

    /** Whether the shovel is defined in a node's configuration. */
    public boolean isStatic() {
        return shovel.definedIn() != null;
    }

    /** Describes the messages moved so far, such as {@code 1,204, the last at 2026-03-12 09:14:03}. */
    public String moved() {
        String count = Formats.number(shovel.moved());
        return shovel.movedAt() == null ? count : count + ", the last at " + shovel.movedAt();
    }

    /** Formats the lag of cross-cluster replication, such as "12 messages behind". Null for ordinary shovels. */
    public @Nullable String lag() {
        if (shovel.waiting() == null) {
            return null;
        }
        String messages = Formats.count(shovel.waiting(), "message");
        return shovel.lagSeconds() == null
                ? messages + " behind"
                : messages + " and " + Formats.count(shovel.lagSeconds(), "second") + " behind";
    }

    public String node() {
        String node = shovel.node();
        return node == null ? Formats.UNKNOWN : cluster.shortName(node);
    }
}
