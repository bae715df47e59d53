package io.leveret.node.control.resource;

import io.leveret.model.NodeName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.Creator;
import io.leveret.node.broker.auth.Login;
import io.leveret.node.broker.auth.UserRights;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.vhost.VirtualHost;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.control.http.Answer;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlRefusal;
import io.leveret.node.control.http.ControlRequest;
import io.leveret.node.control.http.PeerControl;
import io.leveret.node.control.http.Tickets;
import io.leveret.node.control.scope.ControlScope;
import io.leveret.node.control.scope.DiscoveryClient;
import io.leveret.node.control.scope.NodeControl;
import io.leveret.node.control.view.ClusterView;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The parts that all resources share: the running broker, and methods to change definitions. */
public final class Resources {
    /** leveretctl recognises by this text that the process runs and its broker does not. */
    static final String STOPPED = "the broker on this node is stopped";

    private final NodeControl node;
    private final PeerControl peers;
    private final Tickets tickets;

    public Resources(NodeControl node, PeerControl peers, Tickets tickets) {
        this.tickets = tickets;
        this.node = node;
        this.peers = peers;
    }

    DiscoveryClient greetings() {
        return new DiscoveryClient(peers);
    }

    PeerControl peers() {
        return peers;
    }

    Tickets tickets() {
        return tickets;
    }

    NodeControl node() {
        return node;
    }

    /** The running broker. The request is refused as unavailable when there is none. */
    public ControlScope scope() {
        ControlScope scope = node.scope();
        if (scope == null) {
            throw ControlRefusal.unavailable(STOPPED);
        }
        return scope;
    }

    /** What the request's user may do in its vhost. A missing vhost is 404, although nobody has permissions in it. */
    UserRights rights(ControlRequest request) {
        if (request.login() != null
                && scope().store().image().vhost(request.vhost()) == null
                && cluster().image().definitions().vhost(request.vhost()) == null) {
            throw ControlRefusal.noVhost();
        }
        return rightsInCluster(request);
    }

    /** What the request's user may do, also where its vhost does not exist yet. */
    UserRights rightsInCluster(ControlRequest request) {
        return rightsOf(request.login());
    }

    /** Their checks block while a backend is asked. @param login null for the operator */
    UserRights rightsOf(@Nullable Login login) {
        return login == null
                ? new UserRights(scope().permissions(), null)
                : scope().authenticator().rightsOf(login).waiting(Await::result);
    }

    /**
     * The request's user as the author of something that runs later; null for the operator.
     *
     * @param scopes finds what to store of an external backend's rights
     */
    public @Nullable Creator creator(ControlRequest request, Function<UserRights, List<String>> scopes) {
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
    Outcome change(ControlRequest request, DefinitionChange change) {
        return Await.outcome(writable().store().submit(change, request.author()));
    }

    /** Makes a change that the broker itself needs, not the user. */
    public Outcome change(DefinitionChange change) {
        return Await.outcome(writable().store().submit(change));
    }

    /** Makes a change for the request's user, answered as created or changed. */
    Answer put(ControlRequest request, DefinitionChange change) {
        return Answer.createdOrDone(change(request, change).kind() == Outcome.Kind.CREATED);
    }

    public ControlScope writable() {
        ControlScope scope = scope();
        if (!scope.store().hasMajority()) {
            throw ControlRefusal.unavailable(
                    "this node has no majority of the cluster: too many nodes are down or unreachable");
        }
        return scope;
    }

    public VirtualHost vhost(VhostName name) {
        VirtualHost vhost = Await.result(writable().vhosts().lookUp(name));
        if (vhost == null) {
            throw ControlRefusal.noVhost();
        }
        return vhost;
    }

    /** The vhost, to declare and delete for the request's user. */
    VirtualHost vhost(ControlRequest request, VhostName name) {
        return vhost(name).by(request.author());
    }

    /** The image, if it contains the vhost. Otherwise the request is refused. */
    ClusterImage imageWith(VhostName vhost) {
        ClusterImage image = cluster().image();
        if (image.definitions().vhost(vhost) == null) {
            throw ControlRefusal.notFound();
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
            throw ControlRefusal.badRequest("the feature flag " + feature.flag() + " is disabled, because " + lacking
                    + " have not yet run a release that supports it."
                    + " Upgrade them or remove them with forget_cluster_node; it is then enabled" + " automatically");
        }
        change(FeatureFlags.enabling(feature.flag()));
    }
}
