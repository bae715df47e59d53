package io.leveret.node.control.resource.cluster;

import io.leveret.model.view.MemberView;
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
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The members of the cluster, each in its own words. It needs neither a majority nor a running broker. */
public final class MemberResource {
    private static final String KNOWN = "node/process/members";
    private static final long ANSWER_SECONDS = 3;

    private final ResourceContext resources;

    public MemberResource(ResourceContext resources) {
        this.resources = resources;
    }

    public void addTo(Routes routes) {
        routes.add("GET", KNOWN, request -> HandlerResponse.of(known()))
                .add("GET", "members", request -> HandlerResponse.of(members()));
    }

    private KnownMembers known() {
        KnownMembers known = resources.node().member().known();
        return new KnownMembers(
                known.cluster(), known.self().with(SetAsideResource.summary(resources)), known.others());
    }

    private List<MemberView> members() {
        KnownMembers own = known();
        List<CompletableFuture<KnownMembers>> asked =
                own.others().stream().map(each -> ask(each, own)).toList();
        Map<String, MemberView> members = new TreeMap<>(Map.of(own.self().name(), own.self()));
        for (CompletableFuture<KnownMembers> each : asked) {
            KnownMembers told = each.join();
            members.put(told.self().name(), told.self());
            if ("leader".equals(told.self().raft())) {
                // It alone knows the learners.
                told.others().forEach(other -> members.putIfAbsent(other.name(), other));
            }
        }
        return new ArrayList<>(members.values());
    }

    /** Never fails. */
    private CompletableFuture<KnownMembers> ask(MemberView member, KnownMembers own) {
        String control = member.control();
        if (control == null) {
            return CompletableFuture.completedFuture(only(member));
        }
        // A malformed address fails the stage, not the call.
        return CompletableFuture.completedFuture(control)
                .thenCompose(address -> resources.peers().ask(address, "GET", "/" + KNOWN, new byte[0]))
                .thenApply(answer -> read(member, answer, own))
                .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> inState(member, "unreachable"));
    }

    private static KnownMembers read(
            MemberView member, PeerControlClient.PeerControlResponse answer, KnownMembers own) {
        if (answer.status() != HttpServletResponse.SC_OK) {
            return inState(member, "unreachable");
        }
        KnownMembers told = Json.convert(Json.parse(answer.body()), KnownMembers.class);
        MemberView self = told.self();
        boolean isElsewhere = own.cluster() != null
                && told.cluster() != null
                && !own.cluster().equals(told.cluster());
        if (isElsewhere || !self.name().equals(member.name())) {
            return inState(member, "foreign");
        }
        // A process without a broker knows less of its past than the cluster does.
        return self.boot() == null && member.boot() != null
                ? only(member.found(String.valueOf(self.state()), self.version(), self.waitsFor())
                        .with(self.setAside()))
                : told;
    }

    private static KnownMembers inState(MemberView member, String state) {
        return only(member.found(state, member.version(), List.of()));
    }

    private static KnownMembers only(MemberView member) {
        return new KnownMembers(null, member, List.of());
    }
}
