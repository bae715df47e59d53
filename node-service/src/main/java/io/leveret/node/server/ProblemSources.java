package io.leveret.node.server;

import io.leveret.model.NodeName;
import io.leveret.model.QueueName;
import io.leveret.model.problem.ProblemKind;
import io.leveret.node.cluster.replication.leader.ReplicationStatus;
import io.leveret.node.config.MqttSettings;
import io.leveret.node.config.TlsSettings;
import io.leveret.node.control.problems.AlarmProblems;
import io.leveret.node.control.problems.AuthBackendProblems;
import io.leveret.node.control.problems.BacklogProblems;
import io.leveret.node.control.problems.BridgeProblems;
import io.leveret.node.control.problems.CertificateProblems;
import io.leveret.node.control.problems.DiscardProblems;
import io.leveret.node.control.problems.MqttFilterProblems;
import io.leveret.node.control.problems.MqttSessionProblems;
import io.leveret.node.control.problems.PassiveProblems;
import io.leveret.node.control.problems.ProblemCollector;
import io.leveret.node.control.problems.RemovalProblems;
import io.leveret.node.control.problems.ReplicaProblems;
import io.leveret.node.control.problems.SetAsideProblems;
import io.leveret.node.control.problems.SocketProblems;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.tls.CertificateInUse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Registers the sources of the list of problems. */
final class ProblemSources {
    private ProblemSources() {}

    static void register(BrokerComponents broker) {
        ProblemCollector problems = broker.problems;
        addNodeSources(broker, problems);
        addFlowSources(broker, problems);
        problems.addClusterWide(removals(broker));
        MqttSettings mqtt = broker.deps.config().mqtt();
        if (mqtt != null && !broker.deps.config().isWitness()) {
            mqtt.sharedSettings().forEach(problems::addSharedSetting);
            problems.addClusterWide(new MqttFilterProblems(mqtt.config().topics(), broker.deps.store()::image));
        }
    }

    private static void addNodeSources(BrokerComponents broker, ProblemCollector problems) {
        BrokerComponents.Dependencies deps = broker.deps;
        NodeName node = deps.config().nodeName();
        NodeClock clock = deps.clock();
        TlsSettings tls = deps.config().tls();
        problems.addLocal(new AlarmProblems(
                node,
                deps.config().isWitness(),
                broker.memoryMonitor,
                broker.diskMonitor,
                deps.diskStallDetector(),
                clock));
        problems.addLocal(new AuthBackendProblems(node, broker.authenticator));
        problems.addLocal(
                new CertificateProblems(node, () -> certificates(broker), tls != null && tls.isClusterTls(), clock));
        problems.addLocal(new SocketProblems(node, broker.clients.listeners().acceptLimit(), broker.connectionUsage()));
        problems.addLocal(new MqttSessionProblems(node, deps.replicas().context().indexMemory::sessionUsage));
        problems.addLocal(new SetAsideProblems(node, deps.setAside()));
        problems.addLocal(new ReplicaProblems(deps.store(), deps.replicas(), () -> stalledLeaders(deps), clock));
        problems.addLocal(new BridgeProblems(node, broker.bridges, () -> alarm(broker)));
        problems.addLocal(new PassiveProblems(deps.store(), broker.links, broker.pairManager, clock));
    }

    private static List<CertificateInUse> certificates(BrokerComponents broker) {
        return broker.tlsMaterials.stream()
                .flatMap(material -> material.certificatesInUse().stream())
                .toList();
    }

    private static CompletionStage<Map<QueueName, ReplicationStatus>> stalledLeaders(
            BrokerComponents.Dependencies deps) {
        return FlowCollector.collectFromLeaderships(
                deps.replicas(),
                deps.store().cluster().placements().values(),
                leadership -> leadership.statusIfStalled(ReplicaProblems.MAX_COMMIT_STALL));
    }

    private static @Nullable ProblemKind alarm(BrokerComponents broker) {
        String reason = broker.clients.connections().alarmReason();
        if (reason == null) {
            return null;
        }
        return reason.contains("memory") ? ProblemKind.MEMORY_ALARM : ProblemKind.DISK_ALARM;
    }

    private static void addFlowSources(BrokerComponents broker, ProblemCollector problems) {
        NodeClock clock = broker.deps.clock();
        problems.addLocal(new BacklogProblems(broker.clusterView(broker.peerClient), clock));
        problems.addClusterWide(discards(broker));
    }

    static DiscardProblems discards(BrokerComponents broker) {
        return new DiscardProblems(broker.discards, broker.deps.store()::image, broker.deps.clock());
    }

    static RemovalProblems removals(BrokerComponents broker) {
        return new RemovalProblems(
                broker.timeline::entries, broker.deps.store()::image, broker.deps.clock()::currentTimeMillis);
    }
}
