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
    public static final String BROKER_STOPPED_REASON = "the broker on this node is stopped";

    private final NodeControl node;
    private final PeerControlClient peers;
    private final Tickets tickets;

    public ResourceContext(NodeControl node, PeerControlClient peers, Tickets tickets) {
        this.tickets = tickets;
        this.node = node;
        this.peers = peers;
    }

    public DiscoveryClient discoveryClient() {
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
    public ControlContext context() {
        ControlContext context = node.context();
        if (context == null) {
            throw ControlApiException.unavailable(BROKER_STOPPED_REASON);
        }
        return context;
    }

    /** What the request's user may do in its vhost. A missing vhost is 404, although nobody has permissions in it. */
    public PermissionChecker permissions(ControlRequest request) {
        if (request.login() != null
                && context().store().image().vhost(request.vhost()) == null
                && cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.vhostNotFound();
        }
        return clusterPermissions(request);
    }

    /** What the request's user may do, also where its vhost does not exist yet. */
    public PermissionChecker clusterPermissions(ControlRequest request) {
        return permissionsOf(request.login());
    }

    /** Their checks block while a backend is asked. @param login null for the operator */
    public PermissionChecker permissionsOf(@Nullable Login login) {
        return login == null
                ? new PermissionChecker(context().permissions(), null)
                : context().authenticator().checkerFor(login).blocking(Await::result);
    }

    /**
     * The request's user as the author of something that runs later; null for the operator.
     *
     * @param scopeResolver finds what to store of an external backend's rights
     */
    public @Nullable Creator creator(ControlRequest request, Function<PermissionChecker, List<String>> scopeResolver) {
        Login login = request.login();
        if (login == null) {
            return null;
        }
        List<String> tags = login.account().tags();
        if (login.hasInternalPermissions() && tags.isEmpty()) {
            return new Creator(login.user());
        }
        requireFeature(Feature.EXTERNAL_AUTHORS);
        List<String> storedScopes =
                login.hasInternalPermissions() ? List.of() : scopeResolver.apply(permissionsOf(login));
        return new Creator(login.user(), new Creator.Grant(login.link().toString(), tags, storedScopes));
    }

    public ClusterView cluster() {
        return new ClusterView(context(), peers);
    }

    /**
     * Makes a change for the request's user. Without a majority it is refused before it starts, so the client may ask
     * another node.
     */
    public Outcome submit(ControlRequest request, DefinitionChange change) {
        return Await.outcome(requireWritable().store().submit(change, request.author()));
    }

    /** Makes a change that the broker itself needs, not the user. */
    public Outcome submit(DefinitionChange change) {
        return Await.outcome(requireWritable().store().submit(change));
    }

    /** Makes a change for the request's user, answered as created or changed. */
    public HandlerResponse submitAndRespond(ControlRequest request, DefinitionChange change) {
        return HandlerResponse.createdOrNoContent(submit(request, change).kind() == Outcome.Kind.CREATED);
    }

    public ControlContext requireWritable() {
        ControlContext context = context();
        if (!context.store().hasMajority()) {
            throw ControlApiException.unavailable(
                    "this node has no majority of the cluster: too many nodes are down or unreachable");
        }
        return context;
    }

    public VirtualHost vhost(VhostName name) {
        VirtualHost vhost = Await.result(requireWritable().vhosts().lookUp(name));
        if (vhost == null) {
            throw ControlApiException.vhostNotFound();
        }
        return vhost;
    }

    /** The vhost, to declare and delete for the request's user. */
    public VirtualHost vhost(ControlRequest request, VhostName name) {
        return vhost(name).asUser(request.author());
    }

    /** The image, if it contains the vhost. Otherwise the request is refused. */
    public ClusterImage requireVhost(VhostName vhost) {
        ClusterImage image = cluster().image();
        if (image.definitions().vhost(vhost) == null) {
            throw ControlApiException.notFound();
        }
        return image;
    }

    /** Returns when the flag is on. Refuses the request while a member is too old for it. */
    public void requireFeature(Feature feature) {
        if (new FeatureFlags(context().store().cluster()).isEnabled(feature)) {
            return;
        }
        List<NodeName> outdatedNodes = new FeatureFlags(cluster().image()).nodesLacking(feature);
        if (!outdatedNodes.isEmpty()) {
            throw ControlApiException.badRequest("the feature flag " + feature.flag() + " is disabled, because "
                    + outdatedNodes
                    + " have not yet run a release that supports it."
                    + " Upgrade them or remove them with forget_cluster_node; it is then enabled" + " automatically");
        }
        submit(FeatureFlags.changeToEnable(feature.flag()));
    }
}
