package io.leveret.node.crosscluster;

import io.leveret.model.view.StandbyView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one node has last heard of another cluster. Pure.
 *
 * @param cluster its id; empty if it gives none
 * @param isActive whether the vhost was active there
 */
public record RemoteClusterStatus(String vhost, String cluster, boolean isActive, StandbyView.Follower follower) {
    /** Three times the longest interval between two reports. */
    private static final long SILENT_MILLIS = 15_000;

    /** The view of a vhost that is not passive, with what all nodes have heard. */
    public static StandbyView addedTo(StandbyView view, List<RemoteClusterStatus> all) {
        Map<String, RemoteClusterStatus> latest = new TreeMap<>();
        all.stream()
                .filter(each -> each.vhost.equals(view.vhost()))
                .forEach(each ->
                        latest.merge(each.cluster, each, (one, other) -> one.age() < other.age() ? one : other));
        // Any follower's requests count as an unnamed one's.
        RemoteClusterStatus unnamed = latest.get("");
        if (unnamed != null
                && latest.values().stream()
                        .anyMatch(each -> !each.cluster.isEmpty() && each.age() < unnamed.age() + SILENT_MILLIS)) {
            latest.remove("");
        }
        return view.with(
                latest.values().stream()
                        .filter(each -> !each.isActive)
                        .map(RemoteClusterStatus::shown)
                        .toList(),
                latest.values().stream()
                        .filter(each -> each.isActive && each.age() < SILENT_MILLIS)
                        .findFirst()
                        .map(each -> bothActive(view.vhost(), each.follower.name()))
                        .orElse(null));
    }

    static String bothActive(String vhost, String other) {
        return "vhost '" + vhost + "' is active both here and in the other cluster (" + other
                + "), so their messages diverge. Run 'standby follow' on the cluster that should be passive";
    }

    private long age() {
        return follower.seenMillis();
    }

    private StandbyView.Follower shown() {
        return age() < SILENT_MILLIS
                ? follower
                : new StandbyView.Follower(
                        follower.name(),
                        StandbyView.Follower.SILENT,
                        null,
                        age(),
                        "it is down, cannot connect, or no longer follows this cluster");
    }
}
