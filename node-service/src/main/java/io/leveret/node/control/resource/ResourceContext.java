package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.auth.Authenticator;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.broker.vhost.VirtualHosts;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.HandlerResponse;
import io.leveret.node.control.http.PeerControlClient;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.spi.DiscoveryClient;
import io.leveret.node.control.spi.NodeControl;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The checks and metadata operations that all API resources share. A method that needs the broker rejects the request
 * with 503 while it is stopped. Thread-safe.
 */
public final class ResourceContext {
    /** leveretctl matches on this text to detect a running process whose broker is stopped. */
    public static final String BROKER_STOPPED = "the broker on this node is stopped";

    private final NodeControl node;
    private final PeerControlClient peers;
    private final Tickets tickets;
    private final Supplier<ClusterView> cluster;
    private final Supplier<VirtualHosts> vhosts;
    private final Supplier<Authenticator> authenticator;

    public ResourceContext(
            NodeControl node,
            PeerControlClient peers,
            Tickets tickets,
            Supplier<ClusterView> cluster,
            Supplier<VirtualHosts> vhosts,
            Supplier<Authenticator> authenticator) {
        this.tickets = tickets;
        this.node = node;
        this.peers = peers;
        this.cluster = cluster;
        this.vhosts = vhosts;
        this.authenticator = authenticator;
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

    public MetadataStore store() {
        return cluster().store();
    }

    /** Returns the caller's permissions. If the request's vhost does not exist, fails with 404 rather than 401. */
    public PermissionChecker permissions(ControlRequest request) {
        if (request.login() != null
                && store().image().vhost(request.vhost()) == null
                && cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlApiException.vhostNotFound();
        }
        return clusterPermissions(request);
    }

    /** Returns the caller's permissions, for requests that name no vhost or whose vhost need not exist. */
    public PermissionChecker clusterPermissions(ControlRequest request) {
        return permissionsOf(request.login());
    }

    /** Returns a permission checker that blocks on auth backends. A null login (the CLI) has full access. */
    public PermissionChecker permissionsOf(@Nullable Login login) {
        return login == null
                ? new PermissionChecker(authenticator.get().permissions(), null)
                : authenticator.get().checkerFor(login).blocking(Await::result);
    }

    /**
     * Returns the identity to store with a background task, such as a shovel, so that it runs with the caller's
     * permissions. Null for the CLI. {@code scopeResolver} computes the scopes to store for an external user.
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
        List<String> scopes = login.hasInternalPermissions() ? List.of() : scopeResolver.apply(permissionsOf(login));
        return new Creator(login.user(), new Creator.Grant(login.link().toString(), tags, scopes));
    }

    public ClusterView cluster() {
        return cluster.get();
    }

    /** Submits a metadata change as the calling user. Fails fast with 503 if this node has no majority. */
    public Outcome submit(ControlRequest request, DefinitionChange change) {
        return Await.outcome(requireWritable().submit(change, request.author()));
    }

    /** Submits a metadata change that is attributed to the broker's internal user rather than to the caller. */
    public Outcome submit(DefinitionChange change) {
        return Await.outcome(requireWritable().submit(change));
    }

    /** Submits a change as the calling user, and responds with 201 if it created an object, or else 204. */
    public HandlerResponse submitAndRespond(ControlRequest request, DefinitionChange change) {
        return HandlerResponse.createdOrNoContent(submit(request, change).kind() == Outcome.Kind.CREATED);
    }

    public MetadataStore requireWritable() {
        MetadataStore store = store();
        if (!store.hasMajority()) {
            throw ControlApiException.unavailable(
                    "this node has no majority of the cluster: too many nodes are down or unreachable");
        }
        return store;
    }

    /** Like {@link #requireWritable}, but also rejects the request with 503 if this node is in maintenance mode. */
    public void requireInService() {
        MetadataStore store = requireWritable();
        if (store.cluster().isDraining(store.localNode())) {
            throw ControlApiException.unavailable("this node is in maintenance mode: run revive to end it");
        }
    }

    public VirtualHost vhost(VhostName name) {
        requireWritable();
        VirtualHost vhost = Await.result(vhosts.get().lookUp(name));
        if (vhost == null) {
            throw ControlApiException.vhostNotFound();
        }
        return vhost;
    }

    /** Returns the vhost, with declarations and deletions attributed to the calling user. */
    public VirtualHost vhost(ControlRequest request, VhostName name) {
        return vhost(name).asUser(request.author());
    }

    /** Returns the current cluster metadata, or rejects the request with 404 if the vhost does not exist. */
    public ClusterImage requireVhost(VhostName vhost) {
        ClusterImage image = cluster().image();
        if (image.definitions().vhost(vhost) == null) {
            throw ControlApiException.notFound();
        }
        return image;
    }

    /** Enables the feature flag if necessary, or rejects the request if a member is too old to support it. */
    public void requireFeature(Feature feature) {
        if (store().cluster().isEnabled(feature)) {
            return;
        }
        List<NodeName> outdated = new FeatureFlags(cluster().image()).nodesLacking(feature);
        if (!outdated.isEmpty()) {
            throw ControlApiException.badRequest("the feature flag " + feature.flag() + " is disabled, because "
                    + outdated
                    + " have not yet run a release that supports it."
                    + " Upgrade them or remove them with forget_cluster_node; it is then enabled" + " automatically");
        }
        submit(FeatureFlags.changeToEnable(feature.flag()));
    }
}
