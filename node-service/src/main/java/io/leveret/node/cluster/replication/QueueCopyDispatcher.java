package io.leveret.node.cluster.replication;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.runtime.SerialExecutor;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Takes the calls of a replication link to the leaders of their queues, with one request for each node. Any thread. Bound:
 * about {@link #NODE_BYTES} of messages for each node and request.
 */
public final class QueueCopyDispatcher {
    private static final long NODE_BYTES = 2 << 20;
    private static final long ANSWER_SECONDS_MAX = 10;

    /** A call for one leadership, so that a replaced leader cannot answer. */
    private record EpochRequest(long incarnation, long epoch, QueueCopyRequest call) {}

    private final NodeName self;
    private final LocalReplicas replicas;
    private final PeerRequests requests;
    private final Executor checksums;

    /** @param checksums computes them, off the event loops */
    public QueueCopyDispatcher(
            NodeName self,
            LocalReplicas replicas,
            PeerTransport transport,
            SerialExecutor executor,
            Executor checksums) {
        this.checksums = checksums;
        this.self = self;
        this.replicas = replicas;
        this.requests = PeerRequests.register(transport, PeerServiceId.COPIES, executor, this::asked);
    }

    /**
     * @param isTaking whether pulls may bring messages
     * @return an answer for each call; the stage does not fail
     */
    public CompletableFuture<List<QueueCopyResponse>> ask(
            ClusterImage image, VhostName vhost, List<QueueCopyRequest.Addressed> calls, boolean isTaking) {
        QueueCopyResponse[] answers = new QueueCopyResponse[calls.size()];
        Map<NodeName, Map<Integer, EpochRequest>> byNode = new HashMap<>();
        for (int at = 0; at < answers.length; at++) {
            QueuePlacement queue =
                    image.placement(new QueueName(vhost, calls.get(at).queue()));
            NodeName leader = queue == null ? null : queue.leader();
            if (queue == null || leader == null) {
                answers[at] = new QueueCopyResponse.Refused(queue == null ? "it does not exist" : "it has no leader");
            } else {
                byNode.computeIfAbsent(leader, node -> new LinkedHashMap<>())
                        .put(
                                at,
                                new EpochRequest(
                                        queue.incarnation(),
                                        queue.epoch(),
                                        calls.get(at).call()));
            }
        }
        List<CompletableFuture<?>> asked = new ArrayList<>();
        byNode.forEach((node, bound) -> {
            List<EpochRequest> list = List.copyOf(bound.values());
            asked.add((node.equals(self) ? askHere(list, isTaking) : askThere(node, list, isTaking)).thenAccept(all -> {
                Iterator<QueueCopyResponse> next = all.iterator();
                bound.keySet().forEach(at -> answers[at] = next.next());
            }));
        });
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new)).thenApply(done -> List.of(answers));
    }

    private CompletableFuture<List<QueueCopyResponse>> askHere(List<EpochRequest> calls, boolean isTaking) {
        AtomicLong budget = new AtomicLong(isTaking ? NODE_BYTES : 0);
        List<CompletableFuture<QueueCopyResponse>> answers =
                calls.stream().map(each -> askLeader(each, budget)).toList();
        QueueCopyResponse late = new QueueCopyResponse.Refused(
                Causes.timedOut("request to its leader on " + self, Duration.ofSeconds(ANSWER_SECONDS_MAX)));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .handle((done, timeout) ->
                        answers.stream().map(each -> each.getNow(late)).toList());
    }

    private CompletableFuture<QueueCopyResponse> askLeader(EpochRequest bound, AtomicLong budget) {
        QueueCopyResponse moved = new QueueCopyResponse.Refused("its leader is changing");
        LocalReplica replica = replicas.replica(bound.incarnation);
        if (replica == null) {
            return CompletableFuture.completedFuture(moved);
        }
        CompletableFuture<QueueCopyResponse> answer = new CompletableFuture<>();
        replica.executor().execute(() -> {
            Leadership leading = replica.leading(bound.epoch);
            String fault = replica.outOfService();
            if (leading == null) {
                answer.complete(fault == null ? moved : new QueueCopyResponse.Refused(fault));
            } else if (bound.call instanceof QueueCopyRequest.Checksum checksum) {
                leading.checksums(checksum.ids(), checksums, answer::complete);
            } else {
                leading.copy(bound.call, budget, answer::complete);
            }
        });
        return answer;
    }

    private CompletableFuture<List<QueueCopyResponse>> askThere(
            NodeName node, List<EpochRequest> calls, boolean isTaking) {
        RecordWriter out = new RecordWriter();
        out.putFlag(isTaking);
        out.putList(calls, (to, each) -> {
            to.putVar(each.incarnation);
            to.putVar(each.epoch);
            QueueCopyCodec.write(to, each.call);
        });
        return requests.ask(node, out.view(), TimeUnit.SECONDS.toNanos(ANSWER_SECONDS_MAX + 1))
                .thenApply(answer -> answer instanceof PeerResponse.Success answered
                        ? reader(answered.payload()).getList(QueueCopyCodec::readAnswer)
                        : Collections.<QueueCopyResponse>nCopies(
                                calls.size(), new QueueCopyResponse.Refused("no response from its leader on " + node)))
                .toCompletableFuture();
    }

    private CompletionStage<ByteBuffer> asked(NodeName asker, ByteBuffer question) {
        RecordReader in = reader(question);
        boolean isTaking = in.getFlag();
        List<EpochRequest> calls =
                in.getList(from -> new EpochRequest(from.getVar(), from.getVar(), QueueCopyCodec.readCall(from)));
        return askHere(calls, isTaking).thenApply(answers -> {
            RecordWriter out = new RecordWriter();
            out.putList(answers, QueueCopyCodec::write);
            return out.view();
        });
    }

    private static RecordReader reader(ByteBuffer payload) {
        return new RecordReader(payload.array(), payload.arrayOffset() + payload.position(), payload.remaining());
    }
}
