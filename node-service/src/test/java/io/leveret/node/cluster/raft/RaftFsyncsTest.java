package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.VhostName;
import io.leveret.node.runtime.FileTree;
import io.leveret.node.runtime.Fsyncs;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RaftFsyncsTest extends MetadataStores {
    @Test
    void aSnapshotFromTheLeaderAndARecoveredLogAreFsynced() throws Exception {
        startAll();
        String follower = NAMES.stream()
                .filter(each -> !each.equals(leader()))
                .findFirst()
                .orElseThrow();
        stop(follower);
        FileTree.delete(directory.resolve(follower));
        for (RatisMetadataStore each : stores.values()) {
            get(each.submit(vhost("v")));
            get(each.raft().takeSnapshot());
        }
        String group = settings(follower).groupDirectory(0).toString();

        List<String> joining = Fsyncs.during(() -> get(start(follower)));
        assertThat(stores.get(follower).image().vhost(new VhostName("v"))).isNotNull();
        assertThat(joining.stream().dropWhile(each -> !each.matches(".*/tmp/snapshot-.*/snapshot\\.\\d+_\\d+")))
                .as("the snapshot before its rename, and its folder after it")
                .contains(group);

        get(stores.get(follower).submit(vhost("in the log")));
        stop(follower);
        List<String> starting = Fsyncs.during(() -> start(follower));
        assertThat(starting.stream().takeWhile(each -> !each.equals(group)))
                .anyMatch(each -> each.startsWith(group + "/current/log_"));
    }
}
