package io.leveret.node.bridge.federation;

import io.leveret.model.view.FederationLinkView;
import io.leveret.node.bridge.BridgeProgress.Snapshot;
import io.leveret.node.bridge.BridgeProgress.State;
import io.leveret.node.bridge.plan.Plans;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** The record of a link for the API. */
public final class FederationReport {
    private FederationReport() {}

    /** The id of the link with this task: 8 hexadecimal digits. */
    public static String id(String task) {
        CRC32 sum = new CRC32();
        sum.update(task.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%08x", sum.getValue());
    }

    /**
     * The record of a link.
     *
     * @param node the node that runs it; null when none does
     * @param progress null when no node runs it
     */
    public static FederationLinkView view(
            String task, FederationLink link, @Nullable String node, @Nullable Snapshot progress) {
        FederationLink.ExchangeLink ofExchange = link instanceof FederationLink.ExchangeLink exchange ? exchange : null;
        FederationLink.QueueLink ofQueue = link instanceof FederationLink.QueueLink queue ? queue : null;
        var address = progress == null || progress.from() == null
                ? link.upstream().addresses().get(0)
                : progress.from();
        return new FederationLinkView(
                node,
                ofExchange == null ? null : link.name(),
                ofExchange == null ? null : ofExchange.remoteName(),
                ofQueue == null ? null : link.name(),
                ofQueue == null ? null : ofQueue.remoteName(),
                ofQueue == null ? null : link.upstream().consumerTag(),
                ofExchange == null ? "queue" : "exchange",
                link.vhost().value(),
                link.upstream().name(),
                id(task),
                status(progress),
                progress == null ? null : progress.reason(),
                address.shown(),
                progress == null ? null : progress.since(),
                (progress == null || ofQueue == null) ? null : progress.isIdle(),
                progress == null ? null : progress.moved(),
                progress == null ? null : progress.lastMoved());
    }

    /** The record of links that cannot be planned. */
    public static FederationLinkView view(Plans.Failure failure) {
        Plans.Subject links = failure.subject();
        boolean isOfQueue = FederationPlanner.isOfQueue(links);
        String exchange = isOfQueue ? null : links.name();
        String queue = isOfQueue ? links.name() : null;
        return new FederationLinkView(
                null,
                exchange,
                exchange,
                queue,
                queue,
                null,
                isOfQueue ? "queue" : "exchange",
                links.vhost(),
                links.upstream(),
                id(links.task()),
                "error",
                failure.reason(),
                "",
                null,
                null,
                null,
                null);
    }

    private static String status(@Nullable Snapshot progress) {
        if (progress == null || (progress.state() == State.STARTING && progress.reason() == null)) {
            return "starting";
        }
        return progress.state() == State.RUNNING ? "running" : "error";
    }
}
