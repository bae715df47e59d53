package io.leveret.node.control.timeline;

import io.leveret.model.NodeName;
import io.leveret.model.PercentEncoding;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.TimelinePage;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates timeline entries between nodes. New entries are pushed immediately, and missed ones are pulled, with at
 * most one pull in flight per peer. Nodes of release 1.0.0 respond to both requests with 404. Thread-safe.
 */
final class TimelinePeers {
    private static final Logger LOG = LoggerFactory.getLogger(TimelinePeers.class);

    private final MetadataStore store;
    private final PeerControlClient peers;
    private final Map<NodeName, String> cursors = new ConcurrentHashMap<>();
    private final Set<NodeName> pullsInFlight = ConcurrentHashMap.newKeySet();

    TimelinePeers(MetadataStore store, PeerControlClient peers) {
        this.store = store;
        this.peers = peers;
    }

    /** Pushes entries to all running nodes. Completes when each has responded or failed. */
    CompletableFuture<?> push(String clusterId, List<TimelineEntry> entries) {
        byte[] body = Json.toBytes(new TimelinePage(clusterId, entries, "", false));
        return CompletableFuture.allOf(store.cluster().otherLiveNodes(store.localNode()).stream()
                .map(node -> peers.request(store.cluster(), node, "POST", PeerOperations.PUSH_TIMELINE.path(), body)
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** Starts fetching new entries from each running node. */
    void pull(Consumer<TimelinePage> pageConsumer) {
        for (NodeName node : store.cluster().otherLiveNodes(store.localNode())) {
            if (pullsInFlight.add(node)) {
                pull(node, pageConsumer).whenComplete((isDone, failure) -> {
                    pullsInFlight.remove(node);
                    if (failure != null) {
                        LOG.debug("the timeline of {} cannot be read: {}", node, failure.toString());
                    }
                });
            }
        }
    }

    private CompletionStage<Boolean> pull(NodeName node, Consumer<TimelinePage> pageConsumer) {
        String path =
                PeerOperations.TIMELINE.path() + "?after=" + PercentEncoding.encode(cursors.getOrDefault(node, ""));
        return peers.request(store.cluster(), node, "GET", path, new byte[0]).thenCompose(response -> {
            if (response.status() != 200) {
                return CompletableFuture.completedFuture(false);
            }
            TimelinePage page = Json.MAPPER.readValue(response.body(), TimelinePage.class);
            pageConsumer.accept(page);
            cursors.put(node, page.next());
            return page.hasMore() ? pull(node, pageConsumer) : CompletableFuture.completedFuture(true);
        });
    }
}
