package io.leveret.node.bridge.federation;

import io.leveret.model.view.FederationLinkView;
import io.leveret.node.bridge.BridgeProgress.Snapshot;
import io.leveret.node.bridge.BridgeProgress.State;
import io.leveret.node.bridge.plan.Plans;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/** Builds the API views of federation links. */
public final class FederationReport {
    private FederationReport() {}

    /** Returns the id of a federation link: the CRC-32 of its task name, as 8 hexadecimal digits. */
    public static String id(String task) {
        CRC32 checksum = new CRC32();
        checksum.update(task.getBytes(StandardCharsets.UTF_8));
        return String.format(Locale.ROOT, "%08x", checksum.getValue());
    }

    /** Returns the API view of a link. {@code node} and {@code progress} are null if the link is not running. */
    public static FederationLinkView view(
            String task, FederationLink link, @Nullable String node, @Nullable Snapshot progress) {
        FederationLink.ExchangeLink exchangeLink =
                link instanceof FederationLink.ExchangeLink exchange ? exchange : null;
        FederationLink.QueueLink queueLink = link instanceof FederationLink.QueueLink queue ? queue : null;
        var address = progress == null || progress.source() == null
                ? link.upstream().addresses().get(0)
                : progress.source();
        return new FederationLinkView(
                node,
                exchangeLink == null ? null : link.name(),
                exchangeLink == null ? null : exchangeLink.remoteName(),
                queueLink == null ? null : link.name(),
                queueLink == null ? null : queueLink.remoteName(),
                queueLink == null ? null : link.upstream().consumerTag(),
                exchangeLink == null ? "queue" : "exchange",
                link.vhost().value(),
                link.upstream().name(),
                id(task),
                status(progress),
                progress == null ? null : progress.reason(),
                address.redactedUri(),
                progress == null ? null : progress.since(),
                (progress == null || queueLink == null) ? null : progress.isIdle(),
                progress == null ? null : progress.transferred(),
                progress == null ? null : progress.lastTransferTime());
    }

    /** Returns the API view of a federation link that could not be created from its definition. */
    public static FederationLinkView view(Plans.Failure failure) {
        Plans.Subject subject = failure.subject();
        boolean isQueue = FederationPlanner.isQueueSubject(subject);
        String exchange = isQueue ? null : subject.name();
        String queue = isQueue ? subject.name() : null;
        return new FederationLinkView(
                /* node= */ null,
                exchange,
                exchange,
                queue,
                queue,
                /* consumerTag= */ null,
                isQueue ? "queue" : "exchange",
                subject.vhost(),
                subject.upstream(),
                id(subject.task()),
                "error",
                failure.reason(),
                "",
                /* timestamp= */ null,
                /* isIdle= */ null,
                /* moved= */ null,
                /* movedAt= */ null);
    }

    private static String status(@Nullable Snapshot progress) {
        if (progress == null || (progress.state() == State.STARTING && progress.reason() == null)) {
            return "starting";
        }
        return progress.state() == State.RUNNING ? "running" : "error";
    }
}
