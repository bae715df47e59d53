package io.leveret.node.crosscluster;

import io.leveret.model.view.StandbyView;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.cluster.metadata.BootstrapDefinitions;
import io.leveret.node.cluster.metadata.ClusterImage;
import io.leveret.node.runtime.BlockingThread;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges one vhost's status with the other cluster of its pair. It has its own thread and connection, so that it
 * keeps working while the replication link is down. A passive vhost reports its state, and fetches which auto-delete
 * queues have consumers. An active vhost checks whether the remote side is also active, and stores its federation name.
 * Thread-safe.
 */
final class PairMonitor implements VhostTaskManager.Task {
    private static final Logger LOG = LoggerFactory.getLogger(PairMonitor.class);
    private static final long STEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Backoff after a refused login. Long, because the remote cluster logs every failed attempt. */
    private static final long REFUSED_BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Stand-in cluster id under which the result of probing the remote cluster for split brain is cached. */
    private static final String PROBE_CLUSTER_ID = "probed";

    private final LocalVhost local;
    private final RemoteClusterStatusCache statuses;
    private final Supplier<StandbyView.@Nullable Link> linkState;
    private final BlockingThread thread = new BlockingThread("replication-watch", this::onUnexpectedError);
    private volatile boolean isStopped;

    private @Nullable RemoteClusterConnection remote;
    private List<String> sourceUris = List.of();
    private VhostReplicationState.@Nullable Role role;
    private long nextContactNanos;
    private int failures;
    private boolean isDualActive;

    /** This cluster's name at the last check, used to detect a rename. Null if the vhost was not active then. */
    private @Nullable String clusterName;

    /** @param linkState supplies the state of the replication link, which runs on the same node */
    PairMonitor(LocalVhost local, RemoteClusterStatusCache statuses, Supplier<StandbyView.@Nullable Link> linkState) {
        this.local = local;
        this.statuses = statuses;
        this.linkState = linkState;
    }

    @Override
    public void start() {
        thread.execute(this::step);
    }

    @Override
    public void stop() {
        isStopped = true;
        thread.execute(this::disconnect);
        thread.close();
    }

    private void step() {
        if (isStopped) {
            return;
        }
        VhostReplicationState current = local.replication();
        long now = local.services().clock().nanoTime();
        if (!current.source().equals(sourceUris) || current.role() != role) {
            disconnect();
            sourceUris = current.source();
            role = current.role();
            nextContactNanos = now;
        }
        try {
            updateFederationName();
            if (!sourceUris.isEmpty() && now - nextContactNanos >= 0) {
                contact(current, now);
            }
        } catch (LinkException e) {
            LOG.debug("vhost '{}': no contact with the other cluster: {}", local.name(), e.getMessage());
            failures++;
            disconnect();
        }
        scheduleStep(STEP_INTERVAL_NANOS);
    }

    private void scheduleStep(long delayNanos) {
        local.services().timers().schedule(this::start, delayNanos);
    }

    private void contact(VhostReplicationState current, long now) throws LinkException {
        nextContactNanos = now + (current.role() == VhostReplicationState.Role.PASSIVE ? 0 : PROBE_INTERVAL_NANOS);
        if (remote == null) {
            try {
                remote = RemoteClusterConnection.connect(
                        sourceUris, local.name(), failures, local.services().clock());
            } catch (LinkException e) {
                nextContactNanos = e.isUnreachable() ? nextContactNanos : now + REFUSED_BACKOFF_NANOS;
                throw e;
            }
        }
        if (current.role() == VhostReplicationState.Role.PASSIVE) {
            sendReport(remote, current);
        } else {
            probe(remote);
        }
    }

    private void sendReport(RemoteClusterConnection active, VhostReplicationState current) throws LinkException {
        StandbyView.Link state = linkState.get();
        if (state != null) {
            // Say where the error occurred, because the active cluster displays it but it concerns this cluster.
            String reason = state.reason() == null ? null : "on the follower: " + state.reason();
            new PairClient(active).sendReport(toReport(current, state.state(), state.lagMillis(), reason));
        }
        VhostSiteInfo site = active.send(new LinkRequest.Hello()).site();
        // Only follow a compatible cluster's consumers, or auto-delete could drop messages that exist only here.
        if (site.role() != VhostReplicationState.Role.PASSIVE && site.incompatibilityReason(current) == null) {
            QueueInspector.syncConsumerPresence(local, active);
        }
    }

    /**
     * Checks whether the vhost is active in both clusters (split brain). The local role and term must be the same
     * before and after the request, which proves that both were active at the same moment.
     */
    private void probe(RemoteClusterConnection other) throws LinkException {
        VhostReplicationState before = local.awaitCurrentImage().definitions().replication(local.name());
        VhostSiteInfo site = other.send(new LinkRequest.Hello()).site();
        ClusterImage image = local.awaitCurrentImage();
        VhostReplicationState current = image.definitions().replication(local.name());
        boolean wasDualActive = isDualActive;
        isDualActive = Stream.of(before.role(), site.role(), current.role())
                        .noneMatch(VhostReplicationState.Role.PASSIVE::equals)
                && current.pair().equals(before.pair())
                && site.pair().isSame(current.pair())
                // Rule out having connected to this same cluster, as a DNS name may do after a failover.
                && !site.belongsTo(image);
        if (!isDualActive) {
            statuses.remove(local.name(), PROBE_CLUSTER_ID);
            return;
        }
        String redactedUris = String.join(", ", RemoteClusterConnection.redact(sourceUris));
        if (!wasDualActive) {
            LOG.warn("{}", RemoteClusterStatus.dualActiveWarning(local.name().value(), redactedUris));
        }
        statuses.put(
                local.name(),
                new PairRequest.Report(PROBE_CLUSTER_ID, redactedUris, "", "", null, null),
                local.services().clock().nanoTime());
        new PairClient(other).sendReport(toReport(current, "", null, null));
    }

    private PairRequest.Report toReport(
            VhostReplicationState current, String state, @Nullable Long lagMillis, @Nullable String reason) {
        DefinitionsImage image = local.services().store().image();
        String name = image.clusterName();
        String id = String.valueOf(image.globalParameters().getOrDefault(BootstrapDefinitions.CLUSTER_ID, name));
        return new PairRequest.Report(id, name, current.pair().id(), state, lagMillis, reason);
    }

    /** Updates {@link VhostSettings#federationName} if it is unset, or if the active cluster was renamed. */
    private void updateFederationName() throws LinkException {
        ClusterImage image = local.services().store().cluster();
        DefinitionsImage definitions = image.definitions();
        if (definitions.role(local.name()) != VhostReplicationState.Role.ACTIVE
                || !image.isEnabled(Feature.STANDBY_VERIFY)) {
            clusterName = null;
            return;
        }
        String name = definitions.clusterName();
        VhostSettings settings = definitions.vhostSettings(local.name());
        if (settings.federationName() == null || (clusterName != null && !clusterName.equals(name))) {
            LocalVhost.await(local.services()
                    .store()
                    .submit(new DefinitionChange.SetVhostSettings(local.name(), settings.withFederationName(name))));
        }
        clusterName = name;
    }

    private void onUnexpectedError(Throwable cause) {
        LOG.error("vhost '{}': the contact with the other cluster failed unexpectedly", local.name(), cause);
        disconnect();
        scheduleStep(REFUSED_BACKOFF_NANOS);
    }

    private void disconnect() {
        RemoteClusterConnection connection = remote;
        remote = null;
        isDualActive = false;
        statuses.remove(local.name(), PROBE_CLUSTER_ID);
        if (connection != null) {
            connection.close();
        }
    }
}
