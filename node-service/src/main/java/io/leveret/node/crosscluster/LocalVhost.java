package io.leveret.node.crosscluster;

import io.leveret.model.Causes;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.EpochRanges;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/** One vhost of this cluster, as a replication link changes it. Any thread; the methods block. */
record LocalVhost(LinkServices node, VhostName name) {
    /** The ids of what a link sets aside begin so. */
    static final String SET_ASIDE_PREFIX = "copy-";

    private static final long ANSWER_SECONDS_MAX = 30;
    private static final int TRIES_MAX = 5;
    private static final int PROPOSALS_MAX = 64;

    /** The next revision of a {@link VhostReplicationState}. */
    @FunctionalInterface
    interface StateUpdate {
        VhostReplicationState of(VhostReplicationState current, ClusterImage image) throws LinkException;
    }

    /** As this node has applied it. */
    VhostReplicationState replication() {
        return node.store().image().replication(name);
    }

    /** Whether all nodes of this cluster can store a {@link ReplicationLineage}. */
    boolean keepsHistory() {
        return new FeatureFlags(node.store().cluster()).isEnabled(Feature.REPLICATION_HISTORY);
    }

    ClusterImage upToDate() throws LinkException {
        return await(node.store().clusterUpToDate());
    }

    /** Tries again if somebody else changes it meanwhile. */
    VhostReplicationState change(StateUpdate revision) throws LinkException {
        for (int tries = 1; ; tries++) {
            ClusterImage image = upToDate();
            VhostReplicationState current = image.definitions().replication(name);
            VhostReplicationState next = revision.of(current, image);
            if (!keepsHistory()) {
                next = next.with(ReplicationLineage.NONE);
            }
            if (next.equals(current)) {
                return current;
            }
            next = next.withEpochBase(Math.max(next.epochBase(), EpochRanges.base(image, name)));
            next = next.revision() == current.revision() ? next.revised() : next;
            Outcome outcome = await(node.store().submit(new DefinitionChange.SetReplication(name, next)));
            if (!outcome.isRefused()) {
                return next;
            } else if (outcome.requireRefusal().kind() != Outcome.RefusalKind.STALE || tries == TRIES_MAX) {
                throw new LinkException(outcome.requireRefusal().reason());
            }
        }
    }

    /** Changes the definitions of the passive vhost. Changes of one kind are proposed together. @return the first refusal */
    Optional<String> define(List<DefinitionChange> changes) throws LinkException {
        List<Outcome> outcomes = new ArrayList<>();
        Deque<CompletionStage<Outcome>> proposed = new ArrayDeque<>();
        for (int at = 0; at < changes.size(); at++) {
            proposed.add(node.store().submit(new DefinitionChange.Replicated(name, changes.get(at))));
            boolean isLastOfKind = at + 1 == changes.size()
                    || changes.get(at + 1).getClass() != changes.get(at).getClass();
            while (proposed.size() > (isLastOfKind ? 0 : PROPOSALS_MAX)) {
                outcomes.add(await(proposed.remove()));
            }
        }
        // A deletion may have taken the next object with it.
        return outcomes.stream()
                .filter(each -> each.isRefused() && each.requireRefusal().kind() != Outcome.RefusalKind.NOT_FOUND)
                .map(each -> each.requireRefusal().reason())
                .findFirst();
    }

    List<QueueCopyResponse> ask(List<QueueCopyRequest.Addressed> calls) throws LinkException {
        return await(node.leaders().ask(node.store().cluster(), name, calls, false));
    }

    /** The first of these queues that has messages, or does not tell. */
    Optional<String> firstWithMessages(Collection<String> queues) throws LinkException {
        List<QueueCopyRequest.Addressed> calls = queues.stream()
                .map(each -> new QueueCopyRequest.Addressed(each, new QueueCopyRequest.Survey(0, MessageId.ZERO)))
                .toList();
        List<QueueCopyResponse> answers = ask(calls);
        return IntStream.range(0, calls.size())
                .filter(at -> !(answers.get(at) instanceof QueueCopyResponse.LiveIds held
                        && held.live().isEmpty()))
                .mapToObj(at -> calls.get(at).queue())
                .findFirst();
    }

    /** Sets the messages of a queue aside from an id on, before it is deleted. */
    void setAsideFrom(String queue, MessageId from, String reason) throws LinkException {
        QueueCopyResponse answer = ask(List.of(
                        new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Survey(0, from))))
                .get(0);
        if (!(answer instanceof QueueCopyResponse.LiveIds held) || held.mode() != QueueMode.PASSIVE) {
            throw notRead(queue, answer);
        }
        if (!held.live().isEmpty()) {
            setAside(
                    queue,
                    held.isLast() ? held.live() : IdRangeSet.range(held.live().first(), MessageId.LAST),
                    reason);
        }
    }

    /** Stores messages in the data directory of this node. They stay in their queue. */
    void setAside(String queue, IdRangeSet ids, String reason) throws LinkException {
        ClusterImage image = node.store().cluster();
        QueuePlacement placement = image.placement(new QueueName(name, queue));
        PageReader pages = new PageReader(queue, ids);
        if (placement == null || !pages.hasNext()) {
            return;
        }
        // The same for the same messages, so that a repeated attempt stores nothing twice.
        String content = name + " " + queue + " " + placement.incarnation() + " "
                + image.definitions().replication(name).epochBase() + " " + ids;
        String id = SET_ASIDE_PREFIX
                + UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", "")
                        .substring(0, 12);
        try {
            node.setAside().add(id, image.definitions().queue(placement.queue()), reason, pages);
        } catch (IOException e) {
            throw new LinkException(String.valueOf(e.getMessage()));
        }
    }

    private final class PageReader implements SetAsideStore.Source {
        private final String queue;
        private final IdRangeSet left;

        private List<MessageCopy> page = List.of();

        PageReader(String queue, IdRangeSet ids) {
            this.queue = queue;
            this.left = ids.copy();
        }

        boolean hasNext() throws LinkException {
            while (page.isEmpty() && !left.isEmpty()) {
                QueueCopyResponse answer = ask(List.of(
                                new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Read(left.copy()))))
                        .get(0);
                if (!(answer instanceof QueueCopyResponse.Page read)) {
                    throw notRead(queue, answer);
                }
                page = read.copies();
                left.removeRange(MessageId.ZERO, read.to());
            }
            return !page.isEmpty();
        }

        @Override
        public List<SetAsideStore.StoredMessage> next() throws LinkException {
            List<MessageCopy> next = hasNext() ? page : List.of();
            page = List.of();
            return next.stream()
                    .map(each -> new SetAsideStore.StoredMessage(each.message(), each.expiresAtMillis()))
                    .toList();
        }
    }

    private static LinkException notRead(String queue, QueueCopyResponse answer) {
        return new LinkException("the messages of queue '" + queue + "' cannot be set aside yet: "
                + (answer instanceof QueueCopyResponse.Refused refused ? refused.reason() : "its leader is changing"));
    }

    static <T> T await(CompletionStage<T> stage) throws LinkException {
        try {
            return stage.toCompletableFuture().get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new LinkException(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (TimeoutException e) {
            throw new LinkException(
                    Causes.timedOut("request to the local cluster", Duration.ofSeconds(ANSWER_SECONDS_MAX)));
        } catch (InterruptedException e) {
            Interruption.keep();
            throw new LinkException("this node is stopping");
        }
    }
}
