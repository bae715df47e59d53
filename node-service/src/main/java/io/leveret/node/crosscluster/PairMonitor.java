package io.leveret.node.crosscluster;

import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.cluster.metadata.Feature;
import io.leveret.node.cluster.metadata.FeatureFlags;
import io.leveret.node.runtime.BlockingThread;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one vhost in touch with the other cluster of its pair, on a thread and a connection of its own, so that it also works
 * while the replication link fails. A passive vhost reports its state, and learns which auto-delete queues have consumers. An
 * active one looks whether the other side is active, too, and stores its federation name. Any thread may call it.
 */
final class PairMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(PairMonitor.class);
    private static final long STEP_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The other cluster logs each refused login. */
    private static final long REFUSED_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** In place of the id of the cluster that this one has probed. */
    private static final String PROBED = "probed";

    private final LocalVhost local;
    private final RemoteClusterStatusCache sightings;
    private final Supplier<StandbyView.@Nullable Link> link;
    private final BlockingThread thread = new BlockingThread("replication-watch", this::broken);
    private volatile boolean isStopped;

    private @Nullable RemoteClusterConnection other;
    private List<String> source = List.of();
    private VhostReplicationState.@Nullable Role role;
    private long dueNanos;
    private int failures;
    private boolean areBothActive;

    /** The name of the cluster at the last step; null unless the vhost was active then. */
    private @Nullable String clusterName;

    /** @param link the state of the replication link, which runs on this node too */
    PairMonitor(LocalVhost local, RemoteClusterStatusCache sightings, Supplier<StandbyView.@Nullable Link> link) {
        this.local = local;
        this.sightings = sightings;
        this.link = link;
    }

    void start() {
        thread.execute(this::step);
    }

    void stop() {
        isStopped = true;
        thread.execute(this::disconnect);
        thread.close();
    }

    private void step() {
        if (isStopped) {
            return;
        }
        VhostReplicationState own = local.replication();
        long now = local.node().clock().nanoTime();
        if (!own.source().equals(source) || own.role() != role) {
            disconnect();
            source = own.source();
            role = own.role();
            dueNanos = now;
        }
        try {
            keepFederationName();
            if (!source.isEmpty() && now - dueNanos >= 0) {
                contact(own, now);
            }
        } catch (LinkException e) {
            LOG.debug("vhost '{}': no contact with the other cluster: {}", local.name(), e.getMessage());
            failures++;
            disconnect();
        }
        again(STEP_NANOS);
    }

    private void again(long nanos) {
        local.node().timers().schedule(this::start, nanos);
    }

    private void contact(VhostReplicationState own, long now) throws LinkException {
        dueNanos = now + (own.role() == VhostReplicationState.Role.PASSIVE ? 0 : PROBE_NANOS);
        if (other == null) {
            try {
                other = RemoteClusterConnection.connect(
                        source, local.name(), failures, local.node().clock());
            } catch (LinkException e) {
                dueNanos = e.isUnreachable() ? dueNanos : now + REFUSED_NANOS;
                throw e;
            }
        }
        if (own.role() == VhostReplicationState.Role.PASSIVE) {
            report(other, own);
        } else {
            probe(other);
        }
    }

    private void report(RemoteClusterConnection active, VhostReplicationState own) throws LinkException {
        StandbyView.Link state = link.get();
        if (state != null) {
            // Its advice is for this cluster, and is shown in the other one.
            String reason = state.reason() == null ? null : "on the follower: " + state.reason();
            new PairClient(active).report(report(own, state.state(), state.lagMillis(), reason));
        }
        VhostSiteInfo site = active.ask(new LinkRequest.Hello()).site();
        // Consumers of another history must not end a queue whose messages exist only here.
        if (site.role() != VhostReplicationState.Role.PASSIVE && site.fault(own) == null) {
            QueueInspector.copyConsumed(local, active);
        }
    }

    /** This side is active before and after the other one's answer, in one term, so both were active at that moment. */
    private void probe(RemoteClusterConnection asked) throws LinkException {
        VhostReplicationState before = local.upToDate().definitions().replication(local.name());
        VhostSiteInfo site = asked.ask(new LinkRequest.Hello()).site();
        ClusterImage image = local.upToDate();
        VhostReplicationState own = image.definitions().replication(local.name());
        boolean wereBothActive = areBothActive;
        areBothActive =
                Stream.of(before.role(), site.role(), own.role()).noneMatch(VhostReplicationState.Role.PASSIVE::equals)
                        && own.pair().equals(before.pair())
                        && site.pair().isSame(own.pair())
                        // A DNS name may lead here after a failover.
                        && !site.isIn(image);
        if (!areBothActive) {
            sightings.forget(local.name(), PROBED);
            return;
        }
        String shown = String.join(", ", RemoteClusterConnection.shown(source));
        if (!wereBothActive) {
            LOG.warn("{}", RemoteClusterStatus.bothActive(local.name().value(), shown));
        }
        sightings.note(
                local.name(),
                new PairRequest.Report(PROBED, shown, "", "", null, null),
                local.node().clock().nanoTime());
        new PairClient(asked).report(report(own, "", null, null));
    }

    private PairRequest.Report report(
            VhostReplicationState own, String state, @Nullable Long lagMillis, @Nullable String reason) {
        DefinitionsImage image = local.node().store().image();
        String name = image.clusterName();
        String id = String.valueOf(image.globalParameters().getOrDefault(BootstrapDefinitions.CLUSTER_ID, name));
        return new PairRequest.Report(id, name, own.pair().id(), state, lagMillis, reason);
    }

    /** See {@link VhostSettings#federationName}. As outside of a pair, it changes when the active cluster is renamed. */
    private void keepFederationName() throws LinkException {
        ClusterImage image = local.node().store().cluster();
        DefinitionsImage definitions = image.definitions();
        if (definitions.role(local.name()) != VhostReplicationState.Role.ACTIVE
                || !new FeatureFlags(image).isEnabled(Feature.STANDBY_VERIFY)) {
            clusterName = null;
            return;
        }
        String name = definitions.clusterName();
        VhostSettings settings = definitions.vhostSettings(local.name());
        if (settings.federationName() == null || (clusterName != null && !clusterName.equals(name))) {
            LocalVhost.await(local.node()
                    .store()
                    .submit(new DefinitionChange.SetVhostSettings(local.name(), settings.withFederationName(name))));
        }
        clusterName = name;
    }

    private void broken(Throwable cause) {
        LOG.error("vhost '{}': the contact with the other cluster failed unexpectedly", local.name(), cause);
        disconnect();
        again(REFUSED_NANOS);
    }

    private void disconnect() {
        RemoteClusterConnection connection = other;
        other = null;
        areBothActive = false;
        sightings.forget(local.name(), PROBED);
        if (connection != null) {
            connection.close();
        }
    }
}
