package io.leveret.node.crosscluster;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Queries the local cluster's queue leaders for a vhost's checksums and consumers. Stages never fail. Thread-safe. */
record QueueInspector(LinkServices services, ClusterImage image, VhostName vhost) {
    /** Whether all nodes of this cluster support checksum and consumer status queries. */
    boolean isEnabled() {
        return image.isEnabled(Feature.STANDBY_VERIFY);
    }

    Set<String> queueNames() {
        return new VhostDefinitions(image.definitions(), vhost).queues();
    }

    /** Returns one sorted page of the replicated queue names that follow {@code after}. */
    List<String> namesAfter(String after) {
        return queueNames().stream()
                .filter(name -> name.compareTo(after) > 0)
                .sorted()
                .limit(PairRequest.MAX_QUEUES)
                .toList();
    }

    CompletionStage<QueueCopyResponse> checksums(String queue, IdRangeSet ids) {
        QueueDefinition definition =
                queue.isEmpty() ? null : image.definitions().queue(new QueueName(vhost, queue));
        if (definition == null || definition.isExclusive()) {
            return CompletableFuture.completedFuture(QueueCopyResponse.Checksums.NO_QUEUE);
        }
        return queryLeaders(List.of(new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.Checksum(ids))))
                .thenApply(responses -> responses.get(0));
    }

    List<String> autoDeleteQueues() {
        return image.definitions().queues(vhost).values().stream()
                .filter(queue -> queue.isAutoDelete() && !queue.isExclusive())
                .map(queue -> queue.name().value())
                .toList();
    }

    /** Returns whether each auto-delete queue has consumers. Queues whose leader does not respond are omitted. */
    CompletionStage<Map<String, Boolean>> consumerPresence() {
        List<QueueCopyRequest.Addressed> requests = autoDeleteQueues().stream()
                .map(queue -> new QueueCopyRequest.Addressed(queue, new QueueCopyRequest.GetConsumerStatus()))
                .toList();
        return queryLeaders(requests).thenApply(responses -> {
            Map<String, Boolean> queues = new LinkedHashMap<>();
            for (int i = 0; i < requests.size(); i++) {
                if (responses.get(i) instanceof QueueCopyResponse.ConsumerStatus response) {
                    queues.put(requests.get(i).queue(), response.isInUse());
                }
            }
            return queues;
        });
    }

    private CompletionStage<List<QueueCopyResponse>> queryLeaders(List<QueueCopyRequest.Addressed> requests) {
        return services.leaders().dispatch(image, vhost, requests, false);
    }

    /** Copies the consumer status of the remote cluster's auto-delete queues to the passive queues. Blocks. */
    static void syncConsumerPresence(LocalVhost local, RemoteClusterConnection remote) throws LinkException {
        QueueInspector inspector =
                new QueueInspector(local.services(), local.services().store().cluster(), local.name());
        if (inspector.isEnabled() && !inspector.autoDeleteQueues().isEmpty()) {
            local.queryLeaders(new PairClient(remote)
                    .fetchConsumerPresence().entrySet().stream()
                            .map(entry -> new QueueCopyRequest.Addressed(
                                    entry.getKey(), new QueueCopyRequest.SetConsumerStatus(entry.getValue())))
                            .toList());
        }
    }
}
