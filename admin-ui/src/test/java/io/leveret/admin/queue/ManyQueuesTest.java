package io.leveret.admin.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.PageClient;
import io.leveret.admin.fixture.Samples;
import io.leveret.model.control.BindingPage;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.control.QueueNames;
import io.leveret.model.control.QueueValues;
import io.leveret.model.view.QueueView;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import tools.jackson.databind.json.JsonMapper;

/** The pages of a cluster with 10,000 queues. */
class ManyQueuesTest extends AdminTest {
    private static final String GROUPS = "GET /queue-list/groups";
    private static final String VALUES = "GET /queue-list/values/ready";
    private static final String ROWS = "POST /queue-list/rows";
    private static final String BINDINGS = "GET /exchanges/%2F/amq.topic/bindings/source/page?page=2&text=q";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private volatile List<String> asked = List.of();
    private PageClient client;

    @Autowired
    private QueueList queueList;

    /** The first node leads the queues whose names end in 0. */
    private static QueueView queue(String name) {
        return Samples.queue(name, 4711, List.of(Samples.leader(name.endsWith("0") ? Samples.N1 : Samples.N2)), null);
    }

    @BeforeEach
    void manyQueues() throws Exception {
        List<QueueGroup> groups = IntStream.range(10_000, 20_000)
                .mapToObj(i -> "q" + i)
                .collect(Collectors.partitioningBy(name -> name.endsWith("0")))
                .values()
                .stream()
                .map(names -> new QueueGroup(queue(names.get(0)), names))
                .toList();
        NODE.on(GROUPS, request -> FakeNode.json(200, groups));
        NODE.on(
                VALUES,
                request -> FakeNode.json(
                        200, new QueueValues(Map.of("/", Map.of("q10007", 9.0, "q15000", 3.0)), Set.of())));
        NODE.on(ROWS, request -> {
            asked = JSON.readValue(request.body(), QueueNames.class).names().getOrDefault("/", List.of());
            return FakeNode.json(
                    200,
                    asked.stream()
                            .sorted(Comparator.reverseOrder())
                            .map(ManyQueuesTest::queue)
                            .toList());
        });
        client = PageClient.loggedIn(port, "guest");
    }

    @AfterEach
    void nobodyHasAskedForAWholeList() {
        List.of(GROUPS, VALUES, ROWS, BINDINGS).forEach(NODE::off);
        assertThat(NODE.received())
                .extracting(FakeNode.Received::target)
                .doesNotContain("/queues", "/queues/%2F", "/overview", "/vhosts");
    }

    @Test
    void aListReadsOnlyItsRows() throws Exception {
        assertThat(client.get("/queues?page=4&page_size=3").body())
                .contains("10,000 queues, 10–12 shown", "rabbit2 leads 9,000", "One copy 10,000", "4,711")
                .containsSubsequence("q10009", "q10010", "q10011");
        assertThat(asked).containsExactly("q10009", "q10010", "q10011");
        client.get("/queues?sort=ready&dir=desc&page_size=2");
        assertThat(asked).containsExactly("q10007", "q15000");
        client.get("/queues?name=q1999&leader=" + Samples.N1);
        assertThat(asked).containsExactly("q19990");
    }

    @Test
    void aPageOfTheApiReadsOnlyItsRows() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port
                        + "/api/queues/%2F?page=1&page_size=2&name=Q12&sort=name&sort_reverse=true&columns=name"))
                .header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString("guest:pw".getBytes(StandardCharsets.UTF_8)))
                .build();
        assertThat(HttpClient.newHttpClient()
                        .send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains(
                        "\"filtered_count\":1000,",
                        "\"total_count\":10000",
                        "[{\"name\":\"q12999\"},{\"name\":\"q12998\"}]");
        assertThat(asked).hasSize(2);
    }

    @Test
    void internalQueuesAreListedApartUnlessTheQuestionIsAboutReplicas() throws Exception {
        List<QueueGroup> groups = Stream.of("amq.standby", "q1")
                .map(name -> new QueueGroup(queue(name), List.of(name)))
                .toList();
        NODE.on(GROUPS, request -> FakeNode.json(200, groups));
        queueList.clear();

        assertThat(client.get("/queues").body()).contains("All 1", "Internal 1");
        assertThat(asked).containsExactly("q1");
        client.get("/queues?kind=internal");
        assertThat(asked).containsExactly("amq.standby");
        client.get("/queues?leader=" + Samples.N2);
        assertThat(asked).containsExactly("amq.standby", "q1");
        queueList.clear();
    }

    @Test
    void everyQueueOfAGroupCounts() throws Exception {
        assertThat(client.get("/cluster").body()).contains("9,000 queues unavailable");
        assertThat(client.get("/vhosts").statusCode()).isEqualTo(200);
    }

    @Test
    void aRowOfTheClusterStandsForAllQueuesWithTheSameCopies() throws Exception {
        String link = "/cluster?copies=one_copy.leads.no_copy.no_copy";
        assertThat(client.get("/cluster").body()).containsSubsequence(">9,000 queues<", link, ">1,000 queues<");
        assertThat(client.get(link).body())
                .contains("1,000 of 10,000 queues", "/queues/%2F/q10010")
                .doesNotContain("q10011");
    }

    @Test
    void theBindingsOfAnExchangeComeInPages() throws Exception {
        NODE.on(
                BINDINGS,
                request -> FakeNode.json(
                        200, new BindingPage(List.of(Samples.binding("amq.topic", "q10100", "k")), 10_000, 101, 2)));
        assertThat(client.get("/exchanges/%2F/amq.topic?bound=q&page=2").body())
                .contains("101 of 10,000 bindings", "q10100", "?bound=q&amp;page=1");
    }
}
