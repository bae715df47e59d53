package io.leveret.admin.queue;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.api.Api;
import io.leveret.admin.web.api.ApiException;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.QueueView;
import io.leveret.model.view.ReplicaView;
import io.leveret.model.view.ReplicationView;
import java.util.Map;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;

/** Serves /api/queues/quorum, the membership of quorum queues. */
@Api
class QuorumApi {
    private final BrokerQueries queries;

    QuorumApi(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/queues/quorum/{vhost}/{name}/status")
    ResponseEntity<Object> status(@PathVariable String vhost, @PathVariable String name) {
        QueueView queue = queries.get(QueueOperations.GET.at(vhost, name).withoutStats());
        ReplicationView replication = queue.replication();
        if (replication == null || !QueueType.of(queue.type()).replicatesByMajority()) {
            return ResponseEntity.status(503).body(Map.of("status", "failed", "reason", "classic_queue_not_supported"));
        }
        return ResponseEntity.ok(
                replication.replicas().stream().map(ReplicaView::asQuorumMember).toList());
    }

    /** Rejects changes of members. Uses 400, because clients would interpret 404 as "nothing to do". */
    @PostMapping({"/queues/quorum/{vhost}/{name}/replicas/add", "/queues/quorum/replicas/on/{node}/grow"})
    void add() {
        throw manualPlacementError();
    }

    @DeleteMapping({"/queues/quorum/{vhost}/{name}/replicas/delete", "/queues/quorum/replicas/on/{node}/shrink"})
    void delete() {
        throw manualPlacementError();
    }

    private static ApiException manualPlacementError() {
        return ApiException.badRequest(
                "only the CLI changes the members of a quorum queue: run rabbitmq-queues add_member, delete_member, grow or shrink");
    }
}
