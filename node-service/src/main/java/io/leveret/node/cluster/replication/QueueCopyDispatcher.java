package io.leveret.node.cluster.replication;

import io.leveret.model.Causes;
import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.cluster.peer.PeerRequests;
import io.leveret.node.cluster.peer.PeerResponse;
import io.leveret.node.cluster.peer.PeerServiceId;
import io.leveret.node.cluster.peer.PeerTransport;
import io.leveret.node.cluster.replication.core.LeaderCore;
import io.leveret.node.cluster.replication.core.MessageCopy;
import io.leveret.node.cluster.replication.core.copy.ChecksumPage;
import io.leveret.node.cluster.replication.core.copy.QueueCopyCodec;
import io.leveret.node.cluster.replication.core.copy.QueueCopyRequest;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import io.leveret.node.cluster.replication.leader.Leadership;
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
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Routes cross-cluster replication requests to the leaders of their queues, batched into one request per node. Each
 * batch returns at most about {@link #MAX_BYTES_PER_NODE} of messages. Thread-safe.
 */
public final class QueueCopyDispatcher {
    private static final long MAX_BYTES_PER_NODE = 2 << 20;
    private static final long TIMEOUT_SECONDS = 10;
    private static final QueueCopyResponse LEADER_CHANGING = new QueueCopyResponse.Refused("its leader is changing");

    /** A request that is tied to one epoch, so that a deposed leader cannot respond to it. */
    private record EpochRequest(long incarnation, long epoch, QueueCopyRequest request) {}

    private final NodeName self;
    private final LocalReplicas replicas;
    private final PeerRequests peerRequests;
    private final Executor checksumExecutor;

    /** @param checksumExecutor computes checksums, so that they do not block an event loop */
    public QueueCopyDispatcher(
            NodeName self,
            LocalReplicas replicas,
            PeerTransport transport,
            SerialExecutor executor,
            Executor checksumExecutor) {
        this.checksumExecutor = checksumExecutor;
        this.self = self;
        this.replicas = replicas;
        this.peerRequests = PeerRequests.register(transport, PeerServiceId.COPIES, executor, this::handleRequest);
    }

    /** Returns one response per request, and never fails. Messages are attached only if {@code includeMessages}. */
    public CompletableFuture<List<QueueCopyResponse>> dispatch(
            ClusterImage image, VhostName vhost, List<QueueCopyRequest.Addressed> requests, boolean includeMessages) {
        QueueCopyResponse[] responses = new QueueCopyResponse[requests.size()];
        Map<NodeName, Map<Integer, EpochRequest>> requestsByNode = new HashMap<>();
        for (int index = 0; index < responses.length; index++) {
            QueuePlacement placement =
                    image.placement(new QueueName(vhost, requests.get(index).queue()));
            NodeName leader = placement == null ? null : placement.leader();
            if (placement == null || leader == null) {
                responses[index] =
                        new QueueCopyResponse.Refused(placement == null ? "it does not exist" : "it has no leader");
            } else {
                requestsByNode
                        .computeIfAbsent(leader, node -> new LinkedHashMap<>())
                        .put(
                                index,
                                new EpochRequest(
                                        placement.incarnation(),
                                        placement.epoch(),
                                        requests.get(index).request()));
            }
        }
        List<CompletableFuture<?>> futures = new ArrayList<>();
        requestsByNode.forEach((node, nodeRequests) -> {
            List<EpochRequest> batch = List.copyOf(nodeRequests.values());
            futures.add((node.equals(self)
                            ? dispatchLocally(batch, includeMessages)
                            : dispatchRemotely(node, batch, includeMessages))
                    .thenAccept(results -> {
                        Iterator<QueueCopyResponse> iterator = results.iterator();
                        nodeRequests.keySet().forEach(index -> responses[index] = iterator.next());
                    }));
        });
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new))
                .thenApply(ignored -> List.of(responses));
    }

    private CompletableFuture<List<QueueCopyResponse>> dispatchLocally(
            List<EpochRequest> requests, boolean includeMessages) {
        AtomicLong budget = new AtomicLong(includeMessages ? MAX_BYTES_PER_NODE : 0);
        List<CompletableFuture<QueueCopyResponse>> responses = requests.stream()
                .map(request -> dispatchToLeader(request, budget))
                .toList();
        QueueCopyResponse timedOut = new QueueCopyResponse.Refused(
                Causes.timedOut("request to its leader on " + self, Duration.ofSeconds(TIMEOUT_SECONDS)));
        return CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .handle((ignored, timeout) -> responses.stream()
                        .map(future -> future.getNow(timedOut))
                        .toList());
    }

    private CompletableFuture<QueueCopyResponse> dispatchToLeader(EpochRequest epochRequest, AtomicLong budget) {
        LocalReplica replica = replicas.replica(epochRequest.incarnation);
        if (replica == null) {
            return CompletableFuture.completedFuture(LEADER_CHANGING);
        }
        CompletableFuture<QueueCopyResponse> response = new CompletableFuture<>();
        replica.executor().execute(() -> {
            Leadership leadership = replica.leadership(epochRequest.epoch);
            String reason = replica.unavailableReason();
            if (leadership == null) {
                response.complete(reason == null ? LEADER_CHANGING : new QueueCopyResponse.Refused(reason));
            } else if (epochRequest.request instanceof QueueCopyRequest.Checksum checksum) {
                computeChecksums(replica, leadership.core(), checksum.ids(), response::complete);
            } else {
                leadership.handleCopyRequest(epochRequest.request, budget, response::complete);
            }
        });
        return response;
    }

    private void computeChecksums(
            LocalReplica replica, LeaderCore core, IdRangeSet ids, Consumer<QueueCopyResponse> callback) {
        ChecksumPage page = ChecksumPage.select(core, ids);
        if (page == null) {
            callback.accept(LEADER_CHANGING);
            return;
        }
        Consumer<List<MessageCopy>> respond = copies -> {
            if (replica.leadership(core.epoch()) == null) {
                callback.accept(LEADER_CHANGING);
            } else if (!page.isFullyRead(copies, core.state().queue().live())) {
                callback.accept(new QueueCopyResponse.Refused("a message cannot be read from disk"));
            } else {
                try {
                    checksumExecutor.execute(() -> callback.accept(page.toResponse(replica.incarnation(), copies)));
                } catch (RejectedExecutionException e) {
                    callback.accept(new QueueCopyResponse.Refused("its node is busy with other verifications"));
                }
            }
        };
        replica.disk().readCopies(page.messages(), copies -> replica.executor().run(() -> respond.accept(copies)));
    }

    private CompletableFuture<List<QueueCopyResponse>> dispatchRemotely(
            NodeName node, List<EpochRequest> requests, boolean includeMessages) {
        RecordWriter out = new RecordWriter();
        out.putFlag(includeMessages);
        out.putList(requests, (writer, request) -> {
            writer.putVarint(request.incarnation);
            writer.putVarint(request.epoch);
            QueueCopyCodec.write(writer, request.request);
        });
        return peerRequests
                .request(node, out.view(), TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS + 1))
                .thenApply(response -> response instanceof PeerResponse.Success success
                        ? RecordReader.of(success.payload()).getList(QueueCopyCodec::readResponse)
                        : Collections.<QueueCopyResponse>nCopies(
                                requests.size(),
                                new QueueCopyResponse.Refused("no response from its leader on " + node)))
                .toCompletableFuture();
    }

    private CompletionStage<ByteBuffer> handleRequest(NodeName sender, ByteBuffer message) {
        RecordReader in = RecordReader.of(message);
        boolean includeMessages = in.getFlag();
        List<EpochRequest> requests = in.getList(
                entry -> new EpochRequest(entry.getVarint(), entry.getVarint(), QueueCopyCodec.readRequest(entry)));
        return dispatchLocally(requests, includeMessages).thenApply(responses -> {
            RecordWriter out = new RecordWriter();
            out.putList(responses, QueueCopyCodec::write);
            return out.view();
        });
    }
}
