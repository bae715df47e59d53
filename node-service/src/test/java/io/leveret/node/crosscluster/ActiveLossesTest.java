package io.leveret.node.crosscluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import io.leveret.model.QueueName;
import io.leveret.node.broker.definitions.ReplicationLineage;
import io.leveret.node.broker.definitions.VhostReplicationState;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.node.cluster.metadata.MetadataStore;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.server.ControlFixture;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the passive cluster does when the active one loses data. */
class ActiveLossesTest extends TwoClusters {
    private Channel withCopyOf(String queue, boolean isDurable) throws Exception {
        Channel active = channel(first);
        active.queueDeclare(queue, isDurable, false, false, Map.of());
        publish(active, queue, 0, 10);
        follow(second, first);
        return active;
    }

    /** As after a fault of its only replica, which deletes a queue that is not durable. */
    private void lose(String queue) {
        MetadataStore store = first.broker().store();
        QueuePlacement lost = store.cluster().placement(QueueName.of(vhost, queue));
        store.propose(new ClusterCommand.Rebuild(List.of(new ClusterCommand.Rebuild.Step(
                        lost.incarnation(),
                        lost.leader(),
                        lost.epoch(),
                        lost.replicas().get(0).generation()))))
                .toCompletableFuture()
                .join();
    }

    private void mendLink() {
        first.connections().resumeAccepting();
        caughtUp(second);
    }

    @Test
    void aLostQueueIsSetAsideAndTheStatusSaysSo() throws Exception {
        withCopyOf("q", false);

        lose("q");
        caughtUp(second);

        assertThat(get(second, "/queues/$")).isEmpty();
        assertThat(setAside(second).get("q").path("messages").asInt()).isEqualTo(10);
        await().atMost(SOON)
                .until(() ->
                        get(second, "/standby/$").path("messages_set_aside").asInt(0) == 10);
        awaitReason(second, "10 messages are set aside");
    }

    @Test
    void deletingItsSuccessorIsNoEvidenceForALostQueue() throws Exception {
        Channel active = withCopyOf("q", false);
        cutLink();
        lose("q");
        declare(active, "q", Map.of());
        active.queueDelete("q");
        active.queueDeclare("q", false, false, false, Map.of());
        publish(active, "q", 10, 12);

        mendLink();

        assertThat(setAside(second).get("q").path("messages").asInt()).isEqualTo(10);
        promote(second);
        assertThat(takeAll(second, "q")).containsExactly(10, 11);
    }

    @Test
    void queuesThatAreDeletedOrExpireDuringAnOutageAreNotSetAside() throws Exception {
        Channel active = withCopyOf("deleted", true);
        declare(active, "expired", Map.of());
        publish(active, "expired", 0, 5);
        caughtUp(second);
        cutLink();
        active.queueDelete("deleted");
        ok(first, "PUT", "/policies/$/p", "{'pattern':'expired','definition':{'expires':1}}");
        await().atMost(SOON).until(() -> get(first, "/queues/$").isEmpty());

        mendLink();

        assertThat(get(second, "/queues/$")).isEmpty();
        assertThat(setAside(second)).isEmpty();
    }

    /** Takes the marks since then away, as a restore does. The revision goes on rising, as it does with a second follower. */
    private void setBack(ReplicationLineage then) {
        change(first, current -> current.with(then));
    }

    @Test
    void anActiveSideThatLacksTheLastMarkIsNotFollowed() throws Exception {
        Channel active = withCopyOf("q", true);
        ReplicationLineage then = replication(first).history();
        declare(active, "new", Map.of());
        caughtUp(second);

        setBack(then);

        awaitReason(second, "older than the copy here");
        ControlFixture.expect(400, "add --force", ask(second, "PUT", "/standby/$", "{" + uris(first) + "}"));
        assertThat(length(second, "q")).isEqualTo(10);
    }

    @Test
    void theMarksOfAnAbandonedHistoryDoNotCountInTheNextOne() throws Exception {
        withCopyOf("q", true);
        ReplicationLineage abandoned = ReplicationLineage.NONE.withFollowerMark(
                replication(second).history().follower(), 1_000);
        setBack(ReplicationLineage.NONE);
        awaitReason(second, "older than the copy here");
        ok(second, "PUT", "/standby/$", "{" + uris(first) + ",'force':true}");
        caughtUp(second);

        setBack(abandoned);

        awaitReason(second, "older than the copy here");
    }

    @Test
    void anActiveSideWithAnEarlierRevisionIsNotFollowed() throws Exception {
        withCopyOf("q", true);

        change(
                second,
                current -> current.with(new VhostReplicationState.Progress(
                        current.progress().untilMillis(), current.progress().activeBase(), 0, 1_000)));

        awaitReason(second, "older than the copy here");
        assertThat(length(second, "q")).isEqualTo(10);
    }

    @Test
    void aFailbackDoesNotCompareTheIdsOfASideThatWasSetBack() throws Exception {
        withCopyOf("q", true);
        promote(second);
        take(channel(second), "q", 10);
        setBack(ReplicationLineage.NONE);

        ControlFixture.expect(400, "add --force", ask(first, "PUT", "/standby/$", "{" + uris(second) + "}"));
        ok(first, "PUT", "/standby/$", "{" + uris(second) + ",'force':true}");
        caughtUp(first);

        assertThat(setAside(first).get("q").path("messages").asInt()).isEqualTo(10);
    }
}
