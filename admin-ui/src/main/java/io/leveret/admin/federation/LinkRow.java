package io.leveret.admin.federation;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.web.page.Pill;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.FederationLinkView;

/** A row of the federation link list. */
public record LinkRow(FederationLinkView link, ClusterState cluster) {
    /** Describes the local end of the link, such as {@code exchange orders}. */
    public String here() {
        return link.queue() != null ? "queue " + link.queue() : "exchange " + link.exchange();
    }

    public String there() {
        String source = link.queue() != null ? "queue " + link.upstreamQueue() : "exchange " + link.upstreamExchange();
        return link.uri().isEmpty() ? source : source + " at " + link.uri();
    }

    public Pill status() {
        return switch (link.status()) {
            case "running" ->
                Boolean.TRUE.equals(link.isIdle())
                        ? new Pill("", "idle", "No consumer of the queue waits for messages")
                        : Pill.of("ok", "running");
            case "error" -> Pill.of("bad", "error");
            default -> Pill.of("busy", link.status());
        };
    }

    /** Describes the messages moved so far, such as {@code 1,204, the last at 2026-03-12 09:14:03}. */
    public String moved() {
        String count = Formats.number(link.moved());
        return link.movedAt() == null ? count : count + ", the last at " + link.movedAt();
    }

    public String node() {
        String node = link.node();
        return node == null ? Formats.UNKNOWN : cluster.shortName(node);
    }
}
