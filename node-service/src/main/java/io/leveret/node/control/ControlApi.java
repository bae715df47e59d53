package io.leveret.node.control;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.control.definitions.DefinitionsResource;
import io.leveret.node.control.http.ControlServlet;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.RequestGuard;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.migration.MigrationResource;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.resource.ResourceContext;
import io.leveret.node.control.resource.RouteAuditor;
import io.leveret.node.control.resource.access.AuthenticationResource;
import io.leveret.node.control.resource.access.LoginResource;
import io.leveret.node.control.resource.access.PermissionResource;
import io.leveret.node.control.resource.access.UserResource;
import io.leveret.node.control.resource.bridge.BridgeResource;
import io.leveret.node.control.resource.bridge.FederationResource;
import io.leveret.node.control.resource.bridge.ShovelResource;
import io.leveret.node.control.resource.bridge.StandbyChecksResource;
import io.leveret.node.control.resource.bridge.StandbyResource;
import io.leveret.node.control.resource.broker.BackupResource;
import io.leveret.node.control.resource.broker.BrowseResource;
import io.leveret.node.control.resource.broker.ConnectionResource;
import io.leveret.node.control.resource.broker.DiagnosisResource;
import io.leveret.node.control.resource.broker.ExchangeResource;
import io.leveret.node.control.resource.broker.MessageResource;
import io.leveret.node.control.resource.broker.MoveResource;
import io.leveret.node.control.resource.broker.OverviewResource;
import io.leveret.node.control.resource.broker.ParameterResource;
import io.leveret.node.control.resource.broker.PauseResource;
import io.leveret.node.control.resource.broker.PolicyResource;
import io.leveret.node.control.resource.broker.QueueListResource;
import io.leveret.node.control.resource.broker.QueueResource;
import io.leveret.node.control.resource.broker.SetAsideResource;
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
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.runtime.HeapBudget;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import jakarta.servlet.http.HttpServlet;

/** Assembles the control API, the HTTP API that each node serves to the admin UI, the CLI and other nodes. */
public final class ControlApi {

    private ControlApi() {}

    /** Creates the servlet for a node's control API. The servlet responds even while the broker is not running. */
    public static HttpServlet servlet(
            NodeControl node, String secret, NodeClock clock, Randomness randomness, ControlTls tls) {
        ControlSignature signature = new ControlSignature(secret);
        PeerControlClient peers = new PeerControlClient(signature, clock, randomness, tls.isRequired());
        Tickets tickets = new Tickets(secret, randomness);
        ResourceContext resources = new ResourceContext(node, peers, tickets);
        RequestGuard guard = new RequestGuard(signature, clock, randomness, tls);
        MessagePool fallbackPool = new MessagePool(HeapBudget.MESSAGES::bytes);
        Routes routes = routes(resources, new PortCheck(node, peers, tls), clock);
        return new ControlServlet(guard, tickets, RouteAuditor.wrap(routes, resources), clock, () -> {
            ControlContext context = node.context();
            return context == null ? fallbackPool : context.memory();
        });
    }

    static Routes routes(ResourceContext resources, PortCheck ports, NodeClock clock) {
        Routes routes = new Routes();

        new NodeResource(resources).addTo(routes);
        new DiagnosticsResource(resources).addTo(routes);
        new ForgetResource(resources).addTo(routes);
        new SetAsideResource(resources).addTo(routes);
        new OverviewResource(resources).addTo(routes);
        new MetricHistoryResource(resources).addTo(routes);
        new MemberResource(resources).addTo(routes);
        ports.addTo(routes);
        new FeatureResource(resources).addTo(routes);
        new SafetyResource(resources).addTo(routes);
        new TimelineResource(resources).addTo(routes);
        new MirrorSyncResource(resources).addTo(routes);
        new HealthResource(resources, clock).addTo(routes);
        new ServiceHealthResource(resources).addTo(routes);
        new ConnectionResource(resources).addTo(routes);
        new QueueResource(resources).addTo(routes);
        new PauseResource(resources, clock).addTo(routes);
        new QueueListResource(resources).addTo(routes);
        new DiagnosisResource(resources).addTo(routes);
        new ExchangeResource(resources).addTo(routes);
        new TopologyResource(resources).addTo(routes);
        new MessageResource(resources, clock).addTo(routes);
        new MaintenanceResource(resources).addTo(routes);
        new BackupResource(resources).addTo(routes);
        new MoveResource(resources).addTo(routes);
        new BrowseResource(resources, clock).addTo(routes);
        new TailResource(resources).addTo(routes);
        new LeaderResource(resources).addTo(routes);
        new QuorumMemberResource(resources).addTo(routes);
        new ResetResource(resources).addTo(routes);
        new VhostResource(resources).addTo(routes);
        new AuthenticationResource(resources).addTo(routes);
        new UserResource(resources).addTo(routes);
        new PermissionResource(resources).addTo(routes);
        new LoginResource(resources).addTo(routes);
        new PolicyResource(resources).addTo(routes);
        new ParameterResource(resources).addTo(routes);
        new ShovelResource(resources).addTo(routes);
        new StandbyResource(resources).addTo(routes);
        new StandbyChecksResource(resources).addTo(routes);
        new FederationResource(resources).addTo(routes);
        new BridgeResource(resources).addTo(routes);
        new DefinitionsResource(resources).addTo(routes);
        new MigrationResource(resources, clock).addTo(routes);
        return routes;
    }
}
