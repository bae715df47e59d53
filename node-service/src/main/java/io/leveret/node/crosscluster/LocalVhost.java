package io.leveret.node.crosscluster;

import io.leveret.model.Causes;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.schedule.Batch;
import io.leveret.node.broker.schedule.BatchSubmitter;
import io.leveret.node.broker.schedule.ChangeSchedule;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.core.copy.QueueMode;
import io.leveret.node.runtime.Interruption;
import io.leveret.node.setaside.SetAsideStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** The operations that a replication link performs on a local vhost. Blocking, and thread-safe. */
record LocalVhost(LinkServices services, VhostName name) {
    static final String SET_ASIDE_PREFIX = "copy-";

    private static final long TIMEOUT_SECONDS = 30;
    private static final int MAX_ATTEMPTS = 5;

    @FunctionalInterface
    interface StateUpdate {
        VhostReplicationState apply(VhostReplicationState current, ClusterImage image) throws LinkException;
    }

    /** Returns the vhost's replication state from this node's copy of the cluster metadata. */
    VhostReplicationState replication() {
        return services.store().image().replication(name);
    }

    /** Whether all nodes of this cluster can store a {@link ReplicationLineage}. */
    boolean supportsLineage() {
        return services.store().cluster().isEnabled(Feature.REPLICATION_HISTORY);
    }

    ClusterImage awaitCurrentImage() throws LinkException {
        return await(services.store().clusterUpToDate());
    }

    /** Updates the replication state, retrying on concurrent modification. */
    VhostReplicationState updateState(StateUpdate update) throws LinkException {
        for (int attempt = 1; ; attempt++) {
            ClusterImage image = awaitCurrentImage();
            VhostReplicationState current = image.definitions().replication(name);
            VhostReplicationState next = update.apply(current, image);
            if (!supportsLineage()) {
                next = next.with(ReplicationLineage.NONE);
            }
            if (next.equals(current)) {
                return current;
            }
            next = next.withEpochBase(Math.max(next.epochBase(), EpochRanges.base(image, name)));
            next = next.revision() == current.revision() ? next.nextRevision() : next;
            Outcome outcome = await(services.store().submit(new DefinitionChange.SetReplication(name, next)));
            if (!outcome.isRefused()) {
                return next;
            } else if (outcome.requireRefusal().kind() != Outcome.RefusalKind.STALE || attempt == MAX_ATTEMPTS) {
                throw new LinkException(outcome.requireRefusal().reason());
            }
        }
    }

    /** Applies definition changes by their {@link ChangeSchedule}. Returns the first refusal, if any. */
    Optional<String> applyDefinitions(List<DefinitionChange> changes) throws LinkException {
        List<Outcome.Refusal> refusals = new ArrayList<>();
        BatchSubmitter<LinkException> submitter = new BatchSubmitter<>(
                services.store(),
                Definitions.INTERNAL_AUTHOR,
                change -> new DefinitionChange.Replicated(name, change),
                LocalVhost::await,
                (change, refusal) -> refusals.add(refusal));
        for (Batch batch : new ChangeSchedule(services.store().image(), changes).batches()) {
            submitter.submit(batch);
        }
        // Ignore NOT_FOUND: an earlier deletion may have cascaded to the object.
        return refusals.stream()
                .filter(refusal -> refusal.kind() != Outcome.RefusalKind.NOT_FOUND)
                .map(Outcome.Refusal::reason)
                .findFirst();
    }

    List<QueueCopyResponse> queryLeaders(List<QueueCopyRequest.Addressed> requests) throws LinkException {
        return await(services.leaders().dispatch(services.store().cluster(), name, requests, false));
    }

    /** Returns the first of these queues that is not empty, or whose leader does not respond. */
    Optional<String> firstWithMessages(Collection<String> queues) throws LinkException {
        List<QueueCopyRequest.Addressed> requests = queues.stream()
                .map(queue -> new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Survey(0, MessageId.ZERO)))
                .toList();
        List<QueueCopyResponse> responses = queryLeaders(requests);
        return IntStream.range(0, requests.size())
                .filter(i -> !(responses.get(i) instanceof QueueCopyResponse.LiveIds liveIds
                        && liveIds.live().isEmpty()))
                .mapToObj(i -> requests.get(i).queue())
                .findFirst();
    }

    /** Saves a queue's messages from the given id onwards for manual recovery, before the queue is deleted. */
    void setAsideFrom(String queue, MessageId fromId, String reason) throws LinkException {
        QueueCopyResponse response = queryLeaders(
                        List.of(new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Survey(0, fromId))))
                .get(0);
        if (!(response instanceof QueueCopyResponse.LiveIds liveIds) || liveIds.mode() != QueueMode.PASSIVE) {
            throw readFailure(queue, response);
        }
        if (!liveIds.live().isEmpty()) {
            setAside(
                    queue,
                    liveIds.isLast()
                            ? liveIds.live()
                            : IdRangeSet.range(liveIds.live().first(), MessageId.LAST),
                    reason);
        }
    }

    /** Saves messages in this node's data directory for manual recovery, without removing them from their queue. */
    void setAside(String queue, IdRangeSet ids, String reason) throws LinkException {
        ClusterImage image = services.store().cluster();
        QueuePlacement placement = image.placement(new QueueName(name, queue));
        PageReader pages = new PageReader(queue, ids);
        if (placement == null || !pages.hasNext()) {
            return;
        }
        // Derive the id from the content, so that a retry does not store the messages twice.
        String content = name + " " + queue + " " + placement.incarnation() + " "
                + image.definitions().replication(name).epochBase() + " " + ids;
        String id = SET_ASIDE_PREFIX
                + UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", "")
                        .substring(0, 12);
        try {
            services.setAside().add(id, image.definitions().queue(placement.queue()), reason, pages);
        } catch (IOException e) {
            throw new LinkException(String.valueOf(e.getMessage()));
        }
    }

    private final class PageReader implements SetAsideStore.Source {
        private final String queue;
        private final IdRangeSet remaining;

        private List<MessageCopy> page = List.of();

        PageReader(String queue, IdRangeSet ids) {
            this.queue = queue;
            this.remaining = ids.copy();
        }

        boolean hasNext() throws LinkException {
            while (page.isEmpty() && !remaining.isEmpty()) {
                QueueCopyResponse response = queryLeaders(List.of(
                                new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Read(remaining.copy()))))
                        .get(0);
                if (!(response instanceof QueueCopyResponse.Page pageResponse)) {
                    throw readFailure(queue, response);
                }
                page = pageResponse.copies();
                remaining.removeRange(MessageId.ZERO, pageResponse.to());
            }
            return !page.isEmpty();
        }

        @Override
        public List<SetAsideStore.StoredMessage> next() throws LinkException {
            List<MessageCopy> next = hasNext() ? page : List.of();
            page = List.of();
            return next.stream()
                    .map(copy -> new SetAsideStore.StoredMessage(copy.message(), copy.expiresAtMillis()))
                    .toList();
        }
    }

    private static LinkException readFailure(String queue, QueueCopyResponse response) {
        return new LinkException("the messages of queue '" + queue + "' cannot be set aside yet: "
                + (response instanceof QueueCopyResponse.Refused refused
                        ? refused.reason()
                        : "its leader is changing"));
    }

    static <T> T await(CompletionStage<T> stage) throws LinkException {
        try {
            return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new LinkException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (TimeoutException e) {
            throw new LinkException(
                    Causes.timedOut("request to the local cluster", Duration.ofSeconds(TIMEOUT_SECONDS)));
        } catch (InterruptedException e) {
            Interruption.restore();
            throw new LinkException("this node is stopping");
        }
    }
}
