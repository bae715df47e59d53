package io.leveret.node.cluster.origin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.QueueName;
import io.leveret.model.control.MessageTrace;
import io.leveret.node.cluster.metadata.ClusterCommand;
import io.leveret.testing.ErrorLines;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The disk of a leader hangs: the node lives, and no fsync returns. */
@Timeout(60)
class HangingDiskClusterTest {
    @TempDir
    private Path directory;

    @Test
    void aTransientMessageIsConfirmedWhileTheMirrorWaitsForItsDisk() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.policy(".*", Map.of("ha-mode", "all"));
            cluster.declare("q", "a", "b");
            TestPublisher stored = cluster.node("a").publisher("q", 0);
            stored.publish(1, "m", true);
            await().until(() -> stored.confirmed.size() == 1);
            cluster.node("b").diskHangs(true);
            stored.publish(1, "m", true);
            cluster.awaitHeld(2, "q", "b");
            TestPublisher other = cluster.node("a").publisher("q", 1);
            other.publish(1, "t", false);
            await().until(() -> other.confirmed.size() == 1);
            assertThat(stored.confirmed).hasSize(1);
            cluster.node("b").diskHangs(false);
            await().until(() -> stored.confirmed.size() == 2);
        }
    }

    @Test
    void aTraceShowsTheDiskThatAConfirmWaitsFor() throws Exception {
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.policy(".*", Map.of("ha-mode", "all"));
            cluster.declare("q", "a", "b");
            ClusterFixture.Member a = cluster.node("a");
            TestPublisher publisher = a.publisher("q", 0);
            publisher.publish(1, "m", true);
            await().until(() -> publisher.confirmed.size() == 1);
            QueueName queue = cluster.placement("q").queue();
            CompletableFuture<MessageTrace> trace = a.replicas.traceNext(queue).toCompletableFuture();
            a.replicas.status(queue).toCompletableFuture().get(); // the trace has begun
            cluster.node("b").diskHangs(true);
            publisher.publish(1, "m", true);
            cluster.awaitHeld(2, "q", "a", "b");
            assertThat(trace).isNotDone();
            cluster.node("b").diskHangs(false);
            List<MessageTrace.Step> steps = trace.get().steps();
            assertThat(steps)
                    .extracting(MessageTrace.Step::what)
                    .hasSize(4)
                    .endsWith("on disk", "on disk", "committed");
            assertThat(steps)
                    .extracting(MessageTrace.Step::node)
                    .containsOnlyOnce(cluster.node("b").name.value());
            assertThat(steps)
                    .extracting(MessageTrace.Step::micros)
                    .doesNotContainNull()
                    .isSorted();
            assertThat(cluster.node("b").replicas.traceNext(queue)).failsWithin(Duration.ofSeconds(30));
        }
    }

    @Test
    void publishesAreConfirmedByTheNextLeaderAndTheFormerOneComesBack() throws Exception {
        ErrorLines.expect("disk is not responding");
        try (ClusterFixture cluster = new ClusterFixture(directory, "a", "b")) {
            cluster.policy(".*", Map.of("ha-mode", "all", "ha-sync-mode", "automatic"));
            cluster.declare("q", "a", "b");
            ClusterFixture.Member a = cluster.node("a");
            a.deadline.start((what, cause) -> cluster.faults.add(what));
            TestPublisher publisher = cluster.node("b").publisher("q", 0);
            publisher.publish(10, "m", true);
            await().until(() -> publisher.confirmed.size() == 10);

            a.diskHangs(true);
            publisher.publish(10, "m", true);
            await().until(a.deadline::isStalled);
            // The node is suspended, and the placement controller reports it as down. Its own metadata is on the same
            // disk, so it hears nothing of that.
            CompletableFuture<Void> answering = new CompletableFuture<>();
            a.majority(false);
            a.hearNothingUntil(answering);
            cluster.metadata.apply(new ClusterCommand.NodeDown(a.name, a.boot));
            await().until(() -> publisher.confirmed.size() == 20);

            a.diskHangs(false);
            await().until(() -> !a.deadline.isStalled());
            answering.complete(null);
            a.majority(true);
            cluster.awaitInSync("q", "a", "b");
            cluster.awaitHeld(20, "q", "a", "b");
            a.deadline.close();
        }
    }
}
