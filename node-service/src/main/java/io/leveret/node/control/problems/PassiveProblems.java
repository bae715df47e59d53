package io.leveret.node.control.problems;

import io.leveret.model.VhostName;
import io.leveret.model.problem.NextStep;
import io.leveret.model.problem.ObjectType;
import io.leveret.model.problem.ProblemKind;
import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.diagnosis.DiagnosisFormat;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.RemoteClusterStatus;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.runtime.NodeClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reports the replication links that run on this node, and the vhosts that another cluster also has active. */
public record PassiveProblems(MetadataStore store, ReplicationLinks links, ClusterPairManager pairs, NodeClock clock)
        implements ProblemSource {
    /** The replication lag above which a passive vhost is reported. */
    public static final Duration MAX_LAG = Duration.ofSeconds(30);

    @Override
    public List<Finding> find() {
        List<Finding> findings = new ArrayList<>();
        for (StandbyView vhost : links.localStatus()) {
            Finding finding = check(vhost, Objects.requireNonNull(vhost.link()), clock.currentTimeMillis());
            if (finding != null) {
                findings.add(finding);
            }
        }
        DefinitionsImage image = store.image();
        for (RemoteClusterStatus remote : pairs.remoteStatuses()) {
            VhostName vhost = new VhostName(remote.vhost());
            if (remote.isActiveNow()
                    && image.vhosts().containsKey(vhost)
                    && image.role(vhost) == VhostReplicationState.Role.ACTIVE) {
                String evidence =
                        "The cluster '" + remote.follower().name() + "' also has it active, so their messages diverge.";
                findings.add(finding(ProblemKind.ACTIVE_TWICE, remote.vhost(), evidence));
            }
        }
        return findings;
    }

    private static @Nullable Finding check(StandbyView vhost, StandbyView.Link link, long now) {
        Long lag = link.lagMillis();
        Long waiting = link.waiting();
        String backlog = waiting == null ? "" : " It has " + DiagnosisFormat.count(waiting, "message") + " to copy.";
        String exposure = lag == null
                ? "The copy is not complete, so it is not usable for a failover."
                : "A failover would lose the changes of the last " + DiagnosisFormat.duration(lag) + ".";
        if (link.state().equals(StandbyView.Link.TERMINATED)) {
            String evidence = "The link to " + String.join(", ", vhost.source()) + " fails: " + link.reason() + ". ";
            return finding(ProblemKind.PASSIVE_LINK_DOWN, vhost.vhost(), evidence + exposure)
                    .since(lag == null ? null : now - lag);
        } else if (lag == null) {
            String copied = " It has copied " + DiagnosisFormat.count(link.moved(), "message") + ".";
            return finding(ProblemKind.PASSIVE_INCOMPLETE, vhost.vhost(), exposure + copied + backlog);
        } else if (lag > MAX_LAG.toMillis()) {
            return finding(ProblemKind.PASSIVE_LAG, vhost.vhost(), exposure + backlog)
                    .weight(lag);
        }
        return null;
    }

    private static Finding finding(ProblemKind kind, String vhost, String evidence) {
        return Finding.of(kind, ObjectType.VHOST, vhost, vhost, evidence)
                .nextStep(
                        kind == ProblemKind.ACTIVE_TWICE
                                ? NextStep.run(kind.nextStep(), "passive", "status", "-p", vhost)
                                : NextStep.run(kind.nextStep(), "passive", "status", "-p", vhost, "--queues"));
    }
}
