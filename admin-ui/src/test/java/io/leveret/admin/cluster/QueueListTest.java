package io.leveret.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Samples;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.control.DiagnosisQuery;
import io.leveret.model.control.QueueMeasure;
import io.leveret.model.view.NamedView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;

class QueueListTest extends AdminTest {
    @Autowired
    private QueueList queues;

    @Autowired
    private BrokerCommands commands;

    @Test
    void aChangeClearsTheCache() {
        queues.clear();
        assertThat(queues.groups()).hasSize(3);
        NODE.shows("/queues", List.of(Samples.queue("only", 1, List.of(Samples.leader(Samples.N1)), null)));
        NODE.on("PUT /cluster-name", request -> FakeNode.empty(204));
        commands.apply(ClusterOperations.SET_NAME.at().withBody(new NamedView("x")));
        assertThat(queues.groups()).hasSize(1);
        queues.clear();
    }

    @Test
    void aNodeOfTheLastReleaseLeavesQueuesUnknownInsteadOfFailing() {
        queues.clear();
        NODE.on("POST /queue-list/diagnoses", request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        NODE.on("GET /queue-list/values/age", request -> FakeNode.refused(404, "Object Not Found", "Not Found"));

        assertThat(queues.diagnoses(new DiagnosisQuery(null, 10)).unknownNodes())
                .containsExactly(Samples.N1, Samples.N2, Samples.N3);
        assertThat(queues.values(QueueMeasure.AGE).values()).isEmpty();
    }

    @Test
    void concurrentCallersShareOneRequest() {
        CountDownLatch callers = new CountDownLatch(8);
        queues.clear();
        NODE.forget();
        NODE.on("GET /queues", request -> {
            Awaitility.await().until(() -> callers.getCount() == 0);
            return FakeNode.json(200, Samples.queues());
        });
        List<CompletableFuture<Integer>> seen = IntStream.range(0, 8)
                .mapToObj(i -> CompletableFuture.supplyAsync(
                        () -> {
                            callers.countDown();
                            return queues.groups().size();
                        },
                        task -> new Thread(task).start()))
                .toList();
        assertThat(seen).map(CompletableFuture::join).containsOnly(3);
        assertThat(NODE.received())
                .filteredOn(one -> one.target().equals("/queue-list/groups"))
                .hasSize(1);
        queues.clear();
    }
}
