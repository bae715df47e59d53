package io.leveret.node.crosscluster;

import static io.leveret.node.broker.schedule.Changes.VHOST;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.broker.schedule.Flags;
import io.leveret.node.broker.schedule.RandomTransition;
import io.leveret.node.broker.schedule.RecordingStore;
import io.leveret.node.runtime.ManualExecutor;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.setaside.SetAsideStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks each state that a passive vhost passes through while it follows random changes, as it may be promoted in any. */
class CopiedStatesTest {
    private final ManualExecutor clock = new ManualExecutor();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void noStateOfThePassiveVhostHarmsAClient(Flags flags) {
        RecordingStore.forEachTransition(flags, 60, transition -> {
            List<DefinitionChange> setUp = new ArrayList<>(transition.oldChanges());
            setUp.add(new DefinitionChange.SetReplication(
                    VHOST,
                    VhostReplicationState.NONE
                            .with(VhostReplicationState.Role.PASSIVE)
                            .withUsers(List.of("u0", "u1"))));
            RecordingStore recording = new RecordingStore(setUp);
            try {
                follow(recording, transition);
            } catch (LinkException e) {
                throw new AssertionError(e);
            }
            recording.check(transition);
            assertThat(new VhostDefinitions(recording.store().image(), VHOST)
                            .snapshot()
                            .digest())
                    .isEqualTo(new VhostDefinitions(transition.after(), VHOST)
                            .snapshot()
                            .digest());
        });
    }

    private void follow(RecordingStore recording, RandomTransition transition) throws LinkException {
        LinkServices services = new LinkServices(
                recording.store(),
                (image, vhost, requests, acceptsMessages) -> CompletableFuture.completedFuture(List.of()),
                new SetAsideStore(directory, clock),
                new MessagePool(() -> 0),
                () -> null,
                clock,
                clock,
                new SecureRandomness());
        DefinitionFollower follower =
                new DefinitionFollower(new LocalVhost(services, VHOST), new QueueDeletionTracker(0), names -> {});
        follower.applyResponse(new LinkResponse(
                VhostSiteInfo.of(recording.store().storeId(), recording.store().cluster(), VHOST),
                new VhostDefinitions(transition.after(), VHOST).snapshot(),
                List.of()));
        follower.removalsReceivedAt(0);
        follower.applyRemovals();
        assertThat(follower.error()).isNull();
    }
}
