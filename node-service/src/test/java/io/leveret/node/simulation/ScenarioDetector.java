package io.leveret.node.simulation;

import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.PublishId;
import io.leveret.node.broker.queue.core.QueueEvent;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.ReplicaMessage;
import io.leveret.node.cluster.replication.core.ReplicaState;
import io.leveret.node.cluster.replication.core.Seams;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Detects the {@link Scenario}s of one incarnation of the queue. It only observes, so it changes no schedule. */
final class ScenarioDetector {
    private final Set<Scenario> seen = EnumSet.noneOf(Scenario.class);
    private final Map<MessageId, PublishId> publishes = new HashMap<>();
    private final Map<PublishId, Integer> acceptedAsNew = new HashMap<>();
    private final Set<PublishId> settledAsDuplicate = new HashSet<>();
    private final Set<PublishId> originalsOfTransients = new HashSet<>();
    private final Set<ReplicaState> withUnlistedDuplicates = new HashSet<>();
    /** By merged publish: the node that supplied it. */
    private final Map<PublishId, Integer> suppliers = new HashMap<>();

    private final Set<PublishId> deliveredAfterMerge = new HashSet<>();

    Set<Scenario> seen() {
        return seen;
    }

    void recordIf(boolean hasOccurred, Scenario scenario) {
        if (hasOccurred) {
            seen.add(scenario);
        }
    }

    void onPublished(MessageId id, QueueEvent.Published event) {
        publishes.put(id, event.origin());
        if (!event.isResent()) {
            acceptedAsNew.merge(event.origin(), 1, Integer::sum);
        }
    }

    void onSettledAsDuplicate(MessageId id) {
        settledAsDuplicate.add(publishes.get(id));
    }

    void onDeduplicated(Message message, Message original) {
        recordIf(originalsOfTransients.contains(message.publishId()), Scenario.ORIGINAL_OF_TRANSIENT_DROPPED);
        if (original.isPersistent() && !message.isPersistent()) {
            originalsOfTransients.add(original.publishId());
        }
    }

    void onLeading(ReplicaState state) {
        Set<PublishId> held = new HashSet<>();
        state.queue().live().forEach(entry -> {
            PublishId publish = publishes.get(entry.id());
            recordIf(publish != null && !held.add(publish), Scenario.INHERITED_DUPLICATE);
        });
    }

    /** Called before the leader handles the copies. */
    void onMergeResponse(ReplicaState leader, int from, List<MessageCopy> copies) {
        for (MessageCopy copy : copies) {
            PublishId publish = copy.publishId();
            if (publish != null && !Seams.knows(leader, copy.id())) {
                recordIf(acceptedAsNew.getOrDefault(publish, 0) > 1, Scenario.ACCEPTED_TWICE_DURING_MOVE);
                recordIf(Seams.wasDroppedForKey(leader, publish), Scenario.DROPPED_PUBLISH_RETURNS);
                suppliers.put(publish, from);
            }
        }
    }

    boolean wasNotMerged(MessageId id) {
        return !suppliers.containsKey(publishes.get(id));
    }

    void onMerged(PublishId publish) {
        recordIf(settledAsDuplicate.contains(publish), Scenario.DUPLICATE_IS_LAST_COPY);
    }

    /** Called after a mirror has handled the message. */
    void onMirrorMessage(ReplicaState mirror, ReplicaMessage message, IdRangeSet previousDuplicates) {
        if (message instanceof ReplicaMessage.Compared) {
            withUnlistedDuplicates.remove(mirror);
        } else if (message instanceof ReplicaMessage.CutBegin
                && !previousDuplicates.minus(Seams.duplicates(mirror)).isEmpty()) {
            withUnlistedDuplicates.add(mirror);
        }
    }

    void onCrash(ReplicaState replica) {
        recordIf(withUnlistedDuplicates.contains(replica), Scenario.UNLISTED_DUPLICATE);
    }

    void onDelivered(ReplicaState leader, int node, PublishId publish) {
        Integer supplier = suppliers.get(publish);
        if (supplier != null && supplier != node) {
            deliveredAfterMerge.add(publish);
        } else if (deliveredAfterMerge.contains(publish)) {
            recordIf(leader.queue().reservation() != null, Scenario.ABANDONED_COPY_DELIVERED);
        }
    }
}
