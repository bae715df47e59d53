package io.leveret.node.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.NodeName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node says when its Raft group ends. */
class VoterRemovalTest {
    private static final NodeName NODE = new NodeName("a");

    private final List<String> faults = new ArrayList<>();
    private final VoterRemoval removal = new VoterRemoval(
            MetadataSettings.of(
                    NODE,
                    List.of(new MetadataSettings.Voter(NODE, "127.0.0.1", 0)),
                    "127.0.0.1",
                    Path.of("unused"),
                    "c",
                    Duration.ofSeconds(10)),
            (what, cause) -> faults.add(what),
            0);

    @Test
    void aForgottenNodeSaysSoAlthoughItsGroupHasEndedFirst() {
        removal.onRaftStopped(0);
        removal.onExcluded(ExitReasons.REMOVED);
        removal.onRaftStopped(VoterRemoval.REMOVAL_NOTICE_TIMEOUT_NANOS);

        assertThat(faults).containsExactly(ExitReasons.REMOVED);
    }

    @Test
    void withoutAReasonTheNodeStillStops() {
        removal.onRaftStopped(0);
        removal.onRaftStopped(VoterRemoval.REMOVAL_NOTICE_TIMEOUT_NANOS);

        assertThat(faults).singleElement().asString().startsWith("Raft has stopped");
    }
}
