package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Asks the leaders of this cluster about the replicated queues of a vhost. Any thread; the stages do not fail. */
record QueueInspector(LinkServices node, ClusterImage image, VhostName vhost) {
    /** Whether all nodes know these calls. */
    boolean isEnabled() {
        return new FeatureFlags(image).isEnabled(Feature.STANDBY_VERIFY);
    }

    Set<String> names() {
        return new VhostDefinitions(image.definitions(), vhost).queues();
    }

    /** See {@link PairRequest.ListQueues}. */
    List<String> namesAfter(String after) {
        return names().stream()
                .filter(each -> each.compareTo(after) > 0)
                .sorted()
                .limit(PairRequest.QUEUES_MAX)
                .toList();
    }

    CompletionStage<QueueCopyResponse> checksums(String queue, IdRangeSet ids) {
        QueueDefinition definition =
                queue.isEmpty() ? null : image.definitions().queue(new QueueName(vhost, queue));
        if (definition == null || definition.isExclusive()) {
            return CompletableFuture.completedFuture(QueueCopyResponse.Checksums.NO_QUEUE);
        }
        return ask(List.of(new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Checksum(ids))))
                .thenApply(answers -> answers.get(0));
    }

    List<String> autoDeleted() {
        return image.definitions().queues(vhost).values().stream()
                .filter(each -> each.isAutoDelete() && !each.isExclusive())
                .map(each -> each.name().value())
                .toList();
    }

    /** Whether each auto-delete queue has consumers. It lacks those whose leader does not answer. */
    CompletionStage<Map<String, Boolean>> consumed() {
        List<QueueCopyRequest.Addressed> calls = autoDeleted().stream()
                .map(each -> new QueueCopyRequest.Addressed(each, new QueueCopyRequest.GetConsumerStatus()))
                .toList();
        return ask(calls).thenApply(answers -> {
            Map<String, Boolean> queues = new LinkedHashMap<>();
            for (int at = 0; at < calls.size(); at++) {
                if (answers.get(at) instanceof QueueCopyResponse.ConsumerStatus answer) {
                    queues.put(calls.get(at).queue(), answer.isConsumed());
                }
            }
            return queues;
        });
    }

    private CompletionStage<List<QueueCopyResponse>> ask(List<QueueCopyRequest.Addressed> calls) {
        return node.leaders().ask(image, vhost, calls, false);
    }

    /** Tells the passive auto-delete queues whether they have consumers in the other cluster. It blocks. */
    static void copyConsumed(LocalVhost local, RemoteClusterConnection other) throws LinkException {
        QueueInspector here =
                new QueueInspector(local.node(), local.node().store().cluster(), local.name());
        if (here.isEnabled() && !here.autoDeleted().isEmpty()) {
            local.ask(new PairClient(other)
                    .consumed().entrySet().stream()
                            .map(each -> new QueueCopyRequest.Addressed(
                                    each.getKey(), new QueueCopyRequest.SetConsumerStatus(each.getValue())))
                            .toList());
        }
    }
}
