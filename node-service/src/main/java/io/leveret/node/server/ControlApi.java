package io.leveret.node.server;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.bridge.BridgeManager;
import io.leveret.node.bridge.migration.MqttMigrationCheck;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.definitions.SessionMirroringRules;
import io.leveret.node.broker.discard.DiscardLog;
import io.leveret.node.broker.mqtt.TopicMapping;
import io.leveret.node.broker.vhost.QueueDirectory;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.config.MqttSettings;
import io.leveret.node.config.NodeConfig;
import io.leveret.node.control.definitions.DefinitionsResource;
import io.leveret.node.control.definitions.LocalDefinitions;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlServlet;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.RequestGuard;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.migration.MigrationResource;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.problems.ProblemResource;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.RouteAuditor;
import io.leveret.node.control.resource.access.AuthenticationResource;
import io.leveret.node.control.resource.access.LoginResource;
import io.leveret.node.control.resource.access.PermissionResource;
import io.leveret.node.control.resource.access.UserResource;
import io.leveret.node.control.resource.bridge.BridgeResource;
import io.leveret.node.control.resource.bridge.FederationResource;
import io.leveret.node.control.resource.bridge.ShovelList;
import io.leveret.node.control.resource.bridge.ShovelResource;
import io.leveret.node.control.resource.bridge.StandbyChecksResource;
import io.leveret.node.control.resource.bridge.StandbyList;
import io.leveret.node.control.resource.bridge.StandbyResource;
import io.leveret.node.control.resource.broker.BackupResource;
import io.leveret.node.control.resource.broker.BrowseResource;
import io.leveret.node.control.resource.broker.ConnectionResource;
import io.leveret.node.control.resource.broker.DiagnosisResource;
import io.leveret.node.control.resource.broker.DiscardResource;
import io.leveret.node.control.resource.broker.ExchangeResource;
import io.leveret.node.control.resource.broker.MessageResource;
import io.leveret.node.control.resource.broker.MoveResource;
import io.leveret.node.control.resource.broker.OutcomeResource;
import io.leveret.node.control.resource.broker.OverviewResource;
import io.leveret.node.control.resource.broker.ParameterResource;
import io.leveret.node.control.resource.broker.PauseResource;
import io.leveret.node.control.resource.broker.PolicyResource;
import io.leveret.node.control.resource.broker.QueueListResource;
import io.leveret.node.control.resource.broker.QueueResource;
import io.leveret.node.control.resource.broker.RetainedResource;
import io.leveret.node.control.resource.broker.RouteExplanationResource;
import io.leveret.node.control.resource.broker.SetAsideResource;
import io.leveret.node.control.resource.broker.SilenceResource;
import io.leveret.node.control.resource.broker.TailResource;
import io.leveret.node.control.resource.broker.TopologyResource;
import io.leveret.node.control.resource.broker.VhostResource;
import io.leveret.node.control.resource.cluster.DiagnosticsResource;
import io.leveret.node.control.resource.cluster.FeatureResource;
import io.leveret.node.control.resource.cluster.ForgetResource;
import io.leveret.node.control.resource.cluster.HealthResource;
import io.leveret.node.control.resource.cluster.LeaderResource;
import io.leveret.node.control.resource.cluster.MaintenanceResource;
import io.leveret.node.control.resource.cluster.MemberResource;
import io.leveret.node.control.resource.cluster.MetricHistoryResource;
import io.leveret.node.control.resource.cluster.MirrorSyncResource;
import io.leveret.node.control.resource.cluster.NodeResource;
import io.leveret.node.control.resource.cluster.QuorumMemberResource;
import io.leveret.node.control.resource.cluster.ResetResource;
import io.leveret.node.control.resource.cluster.SafetyResource;
import io.leveret.node.control.resource.cluster.ServiceHealthResource;
import io.leveret.node.control.resource.cluster.TimelineResource;
import io.leveret.node.control.spi.AlarmControl;
import io.leveret.node.control.spi.ListenerCertificates;
import io.leveret.node.control.spi.ListenerControl;
import io.leveret.node.control.spi.LocalLeaders;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.control.spi.PlacementControl;
import io.leveret.node.control.spi.VhostInitializer;
import io.leveret.node.control.timeline.Timeline;
import io.leveret.node.crosscluster.ClusterPairManager;
import io.leveret.node.crosscluster.ReplicationLinks;
import io.leveret.node.metrics.LocalStatistics;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import io.leveret.node.runtime.SerialExecutor;
import io.leveret.node.server.ControlAdapters.AlarmThresholds;
import jakarta.servlet.http.HttpServlet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Assembles the control API, the HTTP API that each node serves to the admin UI, the CLI and other nodes. The API
 * outlives restarts of the broker, so each resource receives suppliers of the components that it uses. These reject the
 * request with 503 while the broker is stopped.
 */
final class ControlApi {
    private final Supplier<@Nullable BrokerComponents> current;
    private final Supplier<VirtualHosts> vhosts = running(broker -> broker.vhosts);
    private final Supplier<QueueDirectory> queues = running(broker -> broker.queues);
    private final Supplier<Authenticator> authenticator = running(broker -> broker.authenticator);
    private final Supplier<LocalStatistics> statistics = running(broker -> broker.statistics);
    private final Supplier<LocalLeaders> leaders = running(broker -> broker.leaders);
    private final Supplier<AlarmControl> alarms =
            running(broker -> new AlarmThresholds(broker.memoryMonitor, broker.diskMonitor));
    private final Supplier<PlacementControl> planner = running(broker -> broker.planner);
    private final Supplier<BridgeManager> bridges = running(broker -> broker.bridges);
    private final Supplier<ReplicationLinks> replicationLinks = running(broker -> broker.links);
    private final Supplier<ClusterPairManager> pairManager = running(broker -> broker.pairManager);
    private final Supplier<VhostInitializer> initializer =
            running(broker -> broker.deps.config().bootstrap().vhostInitializer());
    private final Supplier<ListenerControl> listeners = running(broker -> broker.listeners);
    private final Supplier<Map<String, String>> settings =
            running(broker -> broker.deps.config().redactedVariables());
    private final Supplier<List<ListenerCertificates>> certificates =
            running(broker -> ControlAdapters.certificates(broker.deps.config()));
    private final Supplier<String> version = running(broker -> broker.deps.version());
    private final Supplier<Randomness> randomness = running(broker -> broker.deps.randomness());
    private final Supplier<SerialExecutor> executor = running(broker -> broker.controlExecutor);
    private final Supplier<Integer> targetClusterSize =
            running(broker -> broker.deps.config().discovery().targetClusterSize());
    private final Supplier<LocalDefinitions> localDefinitions = running(broker -> broker.definitions);

    /** @param current supplies null while the broker is not running */
    ControlApi(Supplier<@Nullable BrokerComponents> current) {
        this.current = current;
    }

    /** Creates the servlet for a node's control API. The servlet responds even while the broker is not running. */
    HttpServlet servlet(NodeControl node, String secret, NodeClock clock, Randomness random, ControlTls tls) {
        ControlSignature signature = new ControlSignature(secret);
        PeerControlClient peers = new PeerControlClient(signature, clock, random, tls.isRequired());
        Tickets tickets = new Tickets(secret, random);
        ResourceContext resources = new ResourceContext(
                node, peers, tickets, running(broker -> broker.clusterView(peers)), vhosts, authenticator);
        RequestGuard guard = new RequestGuard(signature, clock, random, tls);
        MessagePool fallbackPool = new MessagePool(HeapBudget.MESSAGES::bytes);
        Routes routes = routes(resources, new PortCheck(node, peers, tls), clock);
        return new ControlServlet(guard, tickets, RouteAuditor.wrap(routes, this::timeline), clock, () -> {
            BrokerComponents broker = current.get();
            return broker == null ? fallbackPool : broker.pool;
        });
    }

    Routes routes(ResourceContext resources, PortCheck ports, NodeClock clock) {
        StandbyList standbys = new StandbyList(resources, replicationLinks, pairManager);
        ShovelList shovels = new ShovelList(
                resources,
                standbys,
                bridges,
                running(broker -> broker.deps.config().shovels()));
        StandbyResource standby = new StandbyResource(resources, standbys, replicationLinks);
        MirrorSyncResource mirrorSync = new MirrorSyncResource(resources, leaders);
        Routes routes = new Routes();

        new NodeResource(resources, listeners, alarms).addTo(routes);
        new DiagnosticsResource(settings, running(broker -> broker.events)).addTo(routes);
        new ForgetResource(resources).addTo(routes);
        new SetAsideResource(resources).addTo(routes);
        new OverviewResource(resources, version).addTo(routes);
        new MetricHistoryResource(resources, statistics).addTo(routes);
        new MemberResource(resources).addTo(routes);
        ports.addTo(routes);
        new FeatureResource(resources).addTo(routes);
        new SafetyResource(resources).addTo(routes);
        new ProblemResource(running(broker -> broker.problems)).addTo(routes);
        new TimelineResource(running(broker -> broker.timeline)).addTo(routes);
        mirrorSync.addTo(routes);
        new HealthResource(resources, clock, certificates).addTo(routes);
        new ServiceHealthResource(resources, running(BrokerComponents::connectionUsage), targetClusterSize, listeners)
                .addTo(routes);
        new ConnectionResource(resources, running(broker -> broker.clients.connections()::closeConnection))
                .addTo(routes);
        new QueueResource(resources, leaders, queues).addTo(routes);
        new PauseResource(resources, clock).addTo(routes);
        new QueueListResource(resources).addTo(routes);
        newDiagnosisResource(resources, clock).addTo(routes);
        new SilenceResource(resources, clock).addTo(routes);
        new ExchangeResource(resources).addTo(routes);
        new RouteExplanationResource(resources, vhosts, running(ControlApi::topicMapping)).addTo(routes);
        new TopologyResource(resources).addTo(routes);
        new MessageResource(resources, clock, vhosts, executor).addTo(routes);
        new MaintenanceResource(resources, mirrorSync, listeners, bridges, planner).addTo(routes);
        new BackupResource(resources, leaders, running(broker -> broker.pool), executor, queues, vhosts).addTo(routes);
        new MoveResource(resources, running(broker -> broker.moves), authenticator, leaders, executor).addTo(routes);
        new BrowseResource(resources, clock, leaders).addTo(routes);
        addDiscardRoutes(routes, resources, leaders);
        new TailResource(resources, leaders).addTo(routes);
        new LeaderResource(resources, planner).addTo(routes);
        new QuorumMemberResource(resources, planner).addTo(routes);
        new ResetResource(resources, statistics).addTo(routes);
        new VhostResource(resources, initializer, randomness).addTo(routes);
        addAccessRoutes(routes, resources);
        new PolicyResource(resources).addTo(routes);
        new ParameterResource(resources, shovels, standby, running(broker -> broker.permissions)).addTo(routes);
        new ShovelResource(resources, shovels, bridges).addTo(routes);
        standby.addTo(routes);
        new StandbyChecksResource(resources, pairManager).addTo(routes);
        new FederationResource(resources, bridges).addTo(routes);
        new BridgeResource(resources, bridges).addTo(routes);
        new DefinitionsResource(resources, version, localDefinitions, queues, this::timeline).addTo(routes);
        addMqttAwareRoutes(routes, resources, clock);
        return routes;
    }

    private void addMqttAwareRoutes(Routes routes, ResourceContext resources, NodeClock clock) {
        Supplier<MqttMigrationCheck> check = running(ControlApi::mqttMigrationCheck);
        new MigrationResource(resources, clock, bridges, authenticator, localDefinitions, check).addTo(routes);
        new RetainedResource(resources, running(broker -> broker.mqtt), running(ControlApi::topicMapping))
                .addTo(routes);
    }

    private static MqttMigrationCheck mqttMigrationCheck(BrokerComponents broker) {
        NodeConfig config = broker.deps.config();
        MqttSettings mqtt = config.mqtt();
        return new MqttMigrationCheck(
                config.stomp().plugins(),
                mqtt != null && mqtt.config().anonymousLogin() != null,
                SessionMirroringRules.isEnabled(
                        broker.deps.store().cluster().definitions().internal()));
    }

    private static TopicMapping topicMapping(BrokerComponents broker) {
        return MqttSettings.topicsOf(broker.deps.config().mqtt());
    }

    private DiagnosisResource newDiagnosisResource(ResourceContext resources, NodeClock clock) {
        return new DiagnosisResource(resources, running(broker -> broker.discards), clock);
    }

    private void addDiscardRoutes(Routes routes, ResourceContext resources, Supplier<LocalLeaders> leaders) {
        Supplier<DiscardLog> log = running(broker -> broker.discards);
        new OutcomeResource(resources, leaders, running(broker -> broker.unroutable), log).addTo(routes);
        new DiscardResource(
                        resources,
                        running(broker -> broker.discardReplicator),
                        running(ProblemSources::discards),
                        running(ProblemSources::removals))
                .addTo(routes);
    }

    private void addAccessRoutes(Routes routes, ResourceContext resources) {
        new AuthenticationResource(resources, authenticator).addTo(routes);
        new UserResource(resources, randomness).addTo(routes);
        new PermissionResource(resources).addTo(routes);
        new LoginResource(resources, authenticator).addTo(routes);
    }

    private @Nullable Timeline timeline() {
        BrokerComponents broker = current.get();
        return broker == null ? null : broker.timeline;
    }

    private <T> Supplier<T> running(Function<BrokerComponents, T> component) {
        return () -> {
            BrokerComponents broker = current.get();
            if (broker == null) {
                throw ControlApiException.unavailable(ResourceContext.BROKER_STOPPED);
            }
            return component.apply(broker);
        };
    }
}
