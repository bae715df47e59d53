package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.spi.ControlContext;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parts that all resources share: the running broker, and methods to change definitions. */
public final class ResourceContext {
    /** leveretctl recognises by this text that the process runs and its broker does not. */
    public static final String STOPPED = "the broker on this node is stopped";

    private final NodeControl node;
    private final PeerControlClient peers;
    private final Tickets tickets;

    public ResourceContext(NodeControl node, PeerControlClient peers, Tickets tickets) {
        this.tickets = tickets;
        this.node = node;
        this.peers = peers;
    }

    public DiscoveryClient greetings() {
        return new DiscoveryClient(peers);
    }

    public PeerControlClient peers() {
        return peers;
    }

    public Tickets tickets() {
        return tickets;
    }

    public NodeControl node() {
        return node;
    }

    /** The running broker. The request is refused as unavailable when there is none. */
    public ControlContext scope() {
        ControlContext scope = node.scope();
        if (scope == null) {
            throw ControlApiException.unavailable(STOPPED);
        }
        return scope;
    }

    /** What the request's user may do in its vhost. A missing vhost is 404, although nobody has permissions in it. */
    public PermissionChecker rights(ControlRequest request) {
        if (request.login() != null
                && scope().store().image().vhost(request.vhost()) == null
                && cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.noVhost();
        }
        return rightsInCluster(request);
    }

    /** What the request's user may do, also where its vhost does not exist yet. */
    public PermissionChecker rightsInCluster(ControlRequest request) {
        return rightsOf(request.login());
    }

    /** Their checks block while a backend is asked. @param login null for the operator */
    public PermissionChecker rightsOf(@Nullable Login login) {
        return login == null
                ? new PermissionChecker(scope().permissions(), null)
                : scope().authenticator().rightsOf(login).waiting(Await::result);
    }

    /**
     * The request's user as the author of something that runs later; null for the operator.
     *
     * @param scopes finds what to store of an external backend's rights
     */
    public @Nullable Creator creator(ControlRequest request, Function<PermissionChecker, List<String>> scopes) {
        Login login = request.login();
        if (login == null) {
            return null;
        }
        List<String> tags = login.account().tags();
        if (login.hasInternalRights() && tags.isEmpty()) {
            return new Creator(login.user());
        }
        require(Feature.EXTERNAL_AUTHORS);
        List<String> stored = login.hasInternalRights() ? List.of() : scopes.apply(rightsOf(login));
        return new Creator(login.user(), new Creator.Grant(login.link().toString(), tags, stored));
    }

    public ClusterView cluster() {
        return new ClusterView(scope(), peers);
    }

    /**
     * Makes a change for the request's user. Without a majority it is refused before it starts, so the client may ask
     * another node.
     */
    public Outcome change(ControlRequest request, DefinitionChange change) {
        return Await.outcome(writable().store().submit(change, request.author()));
    }

    /** Makes a change that the broker itself needs, not the user. */
    public Outcome change(DefinitionChange change) {
        return Await.outcome(writable().store().submit(change));
    }

    /** Makes a change for the request's user, answered as created or changed. */
    public HandlerResponse put(ControlRequest request, DefinitionChange change) {
        return HandlerResponse.createdOrDone(change(request, change).kind() == Outcome.Kind.CREATED);
    }

    public ControlContext writable() {
        ControlContext scope = scope();
        if (!scope.store().hasMajority()) {
            throw ControlApiException.unavailable(
                    "this node has no majority of the cluster: too many nodes are down or unreachable");
        }
        return scope;
    }

    public VirtualHost vhost(VhostName name) {
        VirtualHost vhost = Await.result(writable().vhosts().lookUp(name));
        if (vhost == null) {
            throw ControlApiException.noVhost();
        }
        return vhost;
    }

    /** The vhost, to declare and delete for the request's user. */
    public VirtualHost vhost(ControlRequest request, VhostName name) {
        return vhost(name).by(request.author());
    }

    /** The image, if it contains the vhost. Otherwise the request is refused. */
    public ClusterImage imageWith(VhostName vhost) {
        ClusterImage image = cluster().image();
        if (image.definitions().vhost(vhost) == null) {
            throw ControlApiException.notFound();
        }
        return image;
    }

    /** Returns when the flag is on. Refuses the request while a member is too old for it. */
    public void require(Feature feature) {
        if (new FeatureFlags(scope().store().cluster()).isEnabled(feature)) {
            return;
        }
        List<NodeName> lacking = new FeatureFlags(cluster().image()).lacking(feature);
        if (!lacking.isEmpty()) {
            throw ControlApiException.badRequest("the feature flag " + feature.flag() + " is disabled, because "
                    + lacking
                    + " have not yet run a release that supports it."
                    + " Upgrade them or remove them with forget_cluster_node; it is then enabled" + " automatically");
        }
        change(FeatureFlags.enabling(feature.flag()));
    }
}
