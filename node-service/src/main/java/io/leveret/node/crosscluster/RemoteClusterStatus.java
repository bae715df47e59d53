package io.leveret.node.crosscluster;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.leveret.model.view.StandbyView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The latest status of a vhost that one node has received from a remote cluster. {@code cluster} is that cluster's id,
 * or empty if it sends none. {@code isActive} is whether the vhost is active there. Deterministic.
 */
public record RemoteClusterStatus(String vhost, String cluster, boolean isActive, StandbyView.Follower follower) {
    /** A remote cluster is reported as "silent" after this long, which is three times its longest report interval. */
    private static final long SILENCE_TIMEOUT_MILLIS = 15_000;

    /** Adds the remote statuses collected from all nodes to the view of a non-passive vhost. */
    public static StandbyView addToView(StandbyView view, List<RemoteClusterStatus> statuses) {
        Map<String, RemoteClusterStatus> latest = new TreeMap<>();
        statuses.stream()
                .filter(status -> status.vhost.equals(view.vhost()))
                .forEach(status -> latest.merge(
                        status.cluster,
                        status,
                        (first, second) -> first.ageMillis() < second.ageMillis() ? first : second));
        // The entry for 1.0.0 clusters (empty id) is refreshed by any poll. Drop it if a known cluster reports.
        RemoteClusterStatus unnamed = latest.get("");
        if (unnamed != null
                && latest.values().stream()
                        .anyMatch(status -> !status.cluster.isEmpty()
                                && status.ageMillis() < unnamed.ageMillis() + SILENCE_TIMEOUT_MILLIS)) {
            latest.remove("");
        }
        return view.with(
                latest.values().stream()
                        .filter(status -> !status.isActive)
                        .map(RemoteClusterStatus::toFollowerView)
                        .toList(),
                latest.values().stream()
                        .filter(RemoteClusterStatus::isActiveNow)
                        .findFirst()
                        .map(status -> dualActiveWarning(view.vhost(), status.follower.name()))
                        .orElse(null));
    }

    static String dualActiveWarning(String vhost, String remoteName) {
        return "vhost '" + vhost + "' is active both here and in the other cluster (" + remoteName
                + "), so their messages diverge. Run 'passive follow' on the cluster that should be passive";
    }

    /** Whether the remote cluster has recently reported the vhost as active. */
    @JsonIgnore
    public boolean isActiveNow() {
        return isActive && ageMillis() < SILENCE_TIMEOUT_MILLIS;
    }

    private long ageMillis() {
        return follower.seenMillis();
    }

    private StandbyView.Follower toFollowerView() {
        return ageMillis() < SILENCE_TIMEOUT_MILLIS
                ? follower
                : new StandbyView.Follower(
                        follower.name(),
                        StandbyView.Follower.SILENT,
                        null,
                        ageMillis(),
                        "it is down, cannot connect, or no longer follows this cluster");
    }
}
