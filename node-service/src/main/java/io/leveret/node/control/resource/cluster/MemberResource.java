package io.leveret.node.control.resource.cluster;

import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.view.MemberView;
import io.leveret.node.cluster.metadata.MetadataSummary;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.Json;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.broker.SetAsideResource;
import io.leveret.node.control.spi.KnownMembers;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Lists the cluster members and the state each reports. Works without a majority, and with the broker stopped. */
public final class MemberResource {
    private static final long RESPONSE_TIMEOUT_SECONDS = 3;

    private final ResourceContext resources;

    public MemberResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add(ProcessOperations.MEMBERS, request -> HandlerResponse.ok(knownMembers()))
                .add(
                        ProcessOperations.METADATA_SUMMARY,
                        request -> NodeResource.mapErrors(() -> HandlerResponse.ok(
                                resources.node().memberControl().metadataSummary())))
                .add(ClusterOperations.MEMBERS, request -> HandlerResponse.ok(withForceBootAdvice(members())));
    }

    private KnownMembers knownMembers() {
        KnownMembers known = resources.node().memberControl().knownMembers();
        return new KnownMembers(
                known.cluster(), known.self().with(SetAsideResource.summary(resources)), known.others());
    }

    private List<MemberView> members() {
        KnownMembers local = knownMembers();
        List<CompletableFuture<KnownMembers>> futures =
                local.others().stream().map(peer -> query(peer, local)).toList();
        Map<String, MemberView> members = new TreeMap<>(Map.of(local.self().name(), local.self()));
        for (CompletableFuture<KnownMembers> future : futures) {
            KnownMembers reported = future.join();
            members.put(reported.self().name(), reported.self());
            if ("leader".equals(reported.self().raft())) {
                // Only the Raft leader tracks non-voting members (learners), so add any that it reports.
                reported.others().forEach(other -> members.putIfAbsent(other.name(), other));
            }
        }
        return new ArrayList<>(members.values());
    }

    private List<MemberView> withForceBootAdvice(List<MemberView> members) {
        if (members.size() == 1 || members.stream().anyMatch(member -> "running".equals(member.state()))) {
            return members;
        }
        Map<String, MetadataSummary> summaries = new ConcurrentHashMap<>();
        CompletableFuture.allOf(members.stream()
                        .filter(member -> ForceBootAdvisor.isPresent(member) && member.control() != null)
                        .map(member -> fetchSummary(String.valueOf(member.control()))
                                .thenAccept(summary -> summary.ifPresent(found -> summaries.put(member.name(), found))))
                        .toArray(CompletableFuture[]::new))
                .join();
        return ForceBootAdvisor.advise(members, summaries);
    }

    /** Empty if the member has a majority, runs a release before 1.4.0, or fails to respond. */
    private CompletableFuture<Optional<MetadataSummary>> fetchSummary(String control) {
        return CompletableFuture.completedFuture(control)
                .thenCompose(address -> resources
                        .peers()
                        .request(address, "GET", ProcessOperations.METADATA_SUMMARY.path(), new byte[0]))
                .thenApply(response -> Optional.of(response)
                        .filter(reply -> reply.status() == HttpServletResponse.SC_OK)
                        .map(reply -> Json.convert(Json.parse(reply.body()), MetadataSummary.class)))
                .orTimeout(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> Optional.empty());
    }

    /** Queries a member. The future never fails: on an error, the member is reported as unreachable. */
    private CompletableFuture<KnownMembers> query(MemberView member, KnownMembers local) {
        String control = member.control();
        if (control == null) {
            return CompletableFuture.completedFuture(singleMember(member));
        }
        // Use thenCompose, so that a malformed address fails the future instead of throwing.
        return CompletableFuture.completedFuture(control)
                .thenCompose(address ->
                        resources.peers().request(address, "GET", ProcessOperations.MEMBERS.path(), new byte[0]))
                .thenApply(response -> parse(member, response, local))
                .orTimeout(RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> withState(member, "unreachable"));
    }

    private static KnownMembers parse(
            MemberView member, PeerControlClient.PeerControlResponse response, KnownMembers local) {
        if (response.status() != HttpServletResponse.SC_OK) {
            return withState(member, "unreachable");
        }
        KnownMembers reported = Json.convert(Json.parse(response.body()), KnownMembers.class);
        MemberView self = reported.self();
        boolean isForeign = local.cluster() != null
                && reported.cluster() != null
                && !local.cluster().equals(reported.cluster());
        if (isForeign || !self.name().equals(member.name())) {
            return withState(member, "foreign");
        }
        // A node whose broker is stopped reports no incarnation number, so keep the one in the cluster metadata.
        return self.boot() == null && member.boot() != null
                ? singleMember(member.found(String.valueOf(self.state()), self.version(), self.waitsFor())
                        .with(self.setAside()))
                : reported;
    }

    private static KnownMembers withState(MemberView member, String state) {
        return singleMember(member.found(state, member.version(), List.of()));
    }

    private static KnownMembers singleMember(MemberView member) {
        return new KnownMembers(null, member, List.of());
    }
}
