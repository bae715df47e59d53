package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class SnapshotDigestTest extends MetadataStores {
    @Test
    void theNewestSnapshotCountsAlthoughItsDigestIsMissing() throws Exception {
        startAll();
        String node = leader();
        for (String vhost : List.of("older", "newer")) {
            get(stores.get(node).submit(vhost(vhost)));
            get(stores.get(node).raft().takeSnapshot());
        }
        Path digest = Path.of(
                stores.get(node)
                                .raft()
                                .division()
                                .getStateMachine()
                                .getLatestSnapshot()
                                .getFiles()
                                .get(0)
                                .getPath() + ".md5");
        stop(node);
        Files.delete(digest);

        get(start(node));

        assertThat(stores.get(node)
                        .raft()
                        .division()
                        .getStateMachine()
                        .getLatestSnapshot()
                        .getFiles())
                .map(each -> each.getPath() + ".md5")
                .containsExactly(digest.toString());
    }
}
