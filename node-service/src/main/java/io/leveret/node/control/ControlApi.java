package io.leveret.node.control;

import io.leveret.model.control.ControlSignature;
import io.leveret.node.control.definitions.DefinitionsResource;
import io.leveret.node.control.http.ControlServlet;
import io.leveret.node.control.http.ControlTls;
import io.leveret.node.control.http.PeerControl;
import io.leveret.node.control.http.RequestGuard;
import io.leveret.node.control.http.Routes;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.migration.MigrationResource;
import io.leveret.node.control.ports.PortCheck;
import io.leveret.node.control.resource.AuthenticationResource;
import io.leveret.node.control.resource.BackupResource;
import io.leveret.node.control.resource.BridgeResource;
import io.leveret.node.control.resource.ConnectionResource;
import io.leveret.node.control.resource.DiagnosticsResource;
import io.leveret.node.control.resource.ExchangeResource;
import io.leveret.node.control.resource.FeatureResource;
import io.leveret.node.control.resource.FederationResource;
import io.leveret.node.control.resource.ForgetResource;
import io.leveret.node.control.resource.HealthResource;
import io.leveret.node.control.resource.LeaderResource;
import io.leveret.node.control.resource.LoginResource;
import io.leveret.node.control.resource.MaintenanceResource;
import io.leveret.node.control.resource.MemberResource;
import io.leveret.node.control.resource.MessageResource;
import io.leveret.node.control.resource.MetricHistoryResource;
import io.leveret.node.control.resource.MirrorSyncResource;
import io.leveret.node.control.resource.MoveResource;
import io.leveret.node.control.resource.NodeResource;
import io.leveret.node.control.resource.OverviewResource;
import io.leveret.node.control.resource.ParameterResource;
import io.leveret.node.control.resource.PermissionResource;
import io.leveret.node.control.resource.PolicyResource;
import io.leveret.node.control.resource.QueueListResource;
import io.leveret.node.control.resource.QueueResource;
import io.leveret.node.control.resource.RecordedRoutes;
import io.leveret.node.control.resource.ResetResource;
import io.leveret.node.control.resource.Resources;
import io.leveret.node.control.resource.SafetyResource;
import io.leveret.node.control.resource.SetAsideResource;
import io.leveret.node.control.resource.ShovelResource;
import io.leveret.node.control.resource.StandbyChecksResource;
import io.leveret.node.control.resource.StandbyResource;
import io.leveret.node.control.resource.TailResource;
import io.leveret.node.control.resource.TimelineResource;
import io.leveret.node.control.resource.TopologyResource;
import io.leveret.node.control.resource.UserResource;
import io.leveret.node.control.resource.VhostResource;
import io.leveret.node.control.scope.ControlScope;
import io.leveret.node.control.scope.NodeControl;
import io.leveret.node.runtime.HeapShare;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.NodeClock;
import io.leveret.node.runtime.Randomness;
import jakarta.servlet.http.HttpServlet;
import java.util.HexFormat;

/** Builds the control API. */
public final class ControlApi {

    private static final int RECEIVER_BYTES = 8;

    private ControlApi() {}

    /** The servlet that answers for a node, in any state of its broker. */
    public static HttpServlet servlet(
            NodeControl node, String secret, NodeClock clock, Randomness randomness, ControlTls tls) {
        ControlSignature signature = new ControlSignature(secret);
        PeerControl peers = new PeerControl(signature, clock, randomness, tls.isRequired());
        Tickets tickets = new Tickets(secret, randomness);
        Resources resources = new Resources(node, peers, tickets);
        byte[] name = new byte[RECEIVER_BYTES];
        randomness.fill(name);
        RequestGuard guard = new RequestGuard(signature, clock, HexFormat.of().formatHex(name), tls);
        MessagePool withoutBroker = new MessagePool(HeapShare.MESSAGES::bytes);
        Routes routes = routes(resources, new PortCheck(node, peers, tls), clock);
        return new ControlServlet(guard, tickets, RecordedRoutes.of(routes, resources), () -> {
            ControlScope scope = node.scope();
            return scope == null ? withoutBroker : scope.memory();
        });
    }

    static Routes routes(Resources resources, PortCheck ports, NodeClock clock) {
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
        new ConnectionResource(resources).addTo(routes);
        new QueueResource(resources).addTo(routes);
        new QueueListResource(resources).addTo(routes);
        new ExchangeResource(resources).addTo(routes);
        new TopologyResource(resources).addTo(routes);
        new MessageResource(resources, clock).addTo(routes);
        new MaintenanceResource(resources).addTo(routes);
        new BackupResource(resources).addTo(routes);
        new MoveResource(resources).addTo(routes);
        new TailResource(resources).addTo(routes);
        new LeaderResource(resources).addTo(routes);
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
