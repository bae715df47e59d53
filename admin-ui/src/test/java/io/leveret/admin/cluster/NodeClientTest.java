package io.leveret.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.fixture.FakeLogins;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.fixture.Samples;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.ClockOffsets;
import io.leveret.model.control.Credentials;
import io.leveret.model.view.NamedView;
import io.leveret.model.view.QueueView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeClientTest {
    /** A closed port refuses connections at once, so a long timeout only helps on a slow machine. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final Call<NamedView> NAME = ClusterOperations.GET_NAME.at();

    private static final String MEMBERS = "GET /node/process/members";
    private static final Credentials ANN = new Credentials("ann", "pw", "127.0.0.1");
    private static final FakeNode.Answer OUTAGE = FakeNode.refused(502, "auth_backend_unavailable", "ldap is down");
    private static final FakeNode.Answer ACCEPTED = FakeNode.json(200, FakeLogins.external("ldap", "mgt", "t", null));

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    @Test
    void theNextNodeIsAskedWhenOneIsDown() {
        first.shows("/cluster-name", new NamedView("one"));
        second.shows("/cluster-name", new NamedView("two"));
        NodeClient client = client(FakeNode.SECRET, first.address(), second.address());
        assertThat(client.get(NAME).name()).isEqualTo("one");
        first.close();
        assertThat(client.get(NAME).name()).isEqualTo("two");
        assertThat(client.get(NAME).name()).isEqualTo("two");
    }

    @Test
    void skipsNodesThatCannotExplainRoutes() {
        Call<?> call = ExchangeOperations.EXPLAIN_ROUTE.at("/", "x");
        first.on("POST " + call.path(), request -> FakeNode.refused(404, "Object Not Found", "Not Found"));
        second.on("POST " + call.path(), request -> FakeNode.refused(404, "not_found", "no exchange"));
        assertThatThrownBy(() -> client(FakeNode.SECRET, first.address()).get(call))
                .hasMessageContaining("older release");
        assertThatThrownBy(() -> client(FakeNode.SECRET, first.address(), second.address())
                        .get(call))
                .hasMessage("no exchange");
    }

    @Test
    void aPausedNodeIsSkipped() {
        first.on("PUT /cluster-name", request -> FakeNode.refused(503, "unavailable", "no majority"));
        second.on("PUT /cluster-name", request -> FakeNode.empty(204));
        CommandResponse answer =
                client(FakeNode.SECRET, first.address(), second.address()).apply(rename());
        assertThat(answer.status()).isEqualTo(204);
        assertThat(second.changes()).hasSize(1);
    }

    @Test
    void aChangeWithoutAnAnswerIsNotSentAgain() {
        first.on("PUT /cluster-name", request -> {
            throw new IOException("cut");
        });
        second.on("PUT /cluster-name", request -> FakeNode.empty(204));
        NodeClient client = client(FakeNode.SECRET, first.address(), second.address());
        assertThatThrownBy(() -> client.apply(rename())).isInstanceOf(UnknownOutcomeException.class);
        assertThat(first.changes()).hasSize(1);
        assertThat(second.changes()).isEmpty();
    }

    @Test
    void anUnknownOutcomeIsReported() {
        first.on("PUT /cluster-name", request -> FakeNode.refused(504, "unknown_outcome", "not agreed in time"));
        NodeClient client = client(FakeNode.SECRET, first.address(), second.address());
        assertThatThrownBy(() -> client.apply(rename()))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("not agreed in time");
        assertThat(second.changes()).isEmpty();
    }

    @Test
    void aQueryWithoutAnAnswerGoesToTheNextNode() {
        first.on("GET /cluster-name", request -> {
            throw new IOException("cut");
        });
        second.shows("/cluster-name", new NamedView("two"));
        NodeClient client = client(FakeNode.SECRET, first.address(), second.address());
        assertThat(client.get(NAME).name()).isEqualTo("two");
    }

    @Test
    void aLoginGoesToANodeThatReachesTheBackend() {
        first.on(FakeLogins.BY_PASSWORD, request -> OUTAGE);
        second.on(FakeLogins.BY_PASSWORD, request -> ACCEPTED);
        NodeClient client = client(FakeNode.SECRET, first.address(), second.address());
        assertThat(client.authenticate(LoginKind.PASSWORD, ANN)).isPresent();

        second.close();
        assertThatThrownBy(() -> client.authenticate(LoginKind.PASSWORD, ANN))
                .isInstanceOf(AuthBackendUnavailableException.class)
                .hasMessage("ldap is down");
    }

    @ParameterizedTest
    @CsvSource({"502, auth_backend_unavailable", "504, unknown_outcome"})
    void aSlowLoginIsNotRepeated(int status, String error) {
        CompletableFuture<FakeNode.Answer> late = new CompletableFuture<>();
        first.on(FakeLogins.BY_PASSWORD, request -> late.join()).on(MEMBERS, request -> {
            late.complete(FakeNode.refused(status, error, "timed out"));
            return FakeNode.empty(204);
        });
        second.on(FakeLogins.BY_PASSWORD, request -> ACCEPTED);

        assertThatThrownBy(() -> impatientClient().authenticate(LoginKind.PASSWORD, ANN))
                .isInstanceOf(AuthBackendUnavailableException.class);
    }

    @Test
    void aLoginLeavesASilentNode() {
        CompletableFuture<FakeNode.Answer> late = new CompletableFuture<>();
        first.on(FakeLogins.BY_PASSWORD, request -> late.join()).on(MEMBERS, request -> {
            throw new IOException("cut");
        });
        second.on(FakeLogins.BY_PASSWORD, request -> ACCEPTED);

        assertThat(impatientClient().authenticate(LoginKind.PASSWORD, ANN)).isPresent();
        late.complete(FakeLogins.REFUSED);
    }

    @Test
    void theErrorListsAllNodesWhenNoneAnswers() throws IOException {
        // The socket is bound but does not listen, so no other process can use the port.
        try (Socket closed = new Socket()) {
            closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "127.0.0.1:" + closed.getLocalPort();
            NodeClient client = client(FakeNode.SECRET, address);
            assertThatThrownBy(() -> client.get(NAME))
                    .isInstanceOf(BrokerUnavailableException.class)
                    .hasMessageContaining("cannot connect to " + address + ": connection refused");
        }
    }

    @Test
    void aWrongSecretIsNotReportedAsAWrongPassword() {
        NodeClient client = client("another", first.address());
        assertThatThrownBy(() -> client.get(NAME))
                .isInstanceOf(BrokerUnavailableException.class)
                .hasMessageContaining("refused the admin's request (HTTP 401)");
    }

    @Test
    void aRefusalKeepsItsStatusAndReason() {
        first.on("PUT /cluster-name", request -> FakeNode.refused(400, "bad_request", "no"));
        NodeClient client = client(FakeNode.SECRET, first.address());
        assertThatThrownBy(() -> client.apply(rename()))
                .isInstanceOfSatisfying(BrokerRefusedException.class, refused -> {
                    assertThat(refused.status()).isEqualTo(400);
                    assertThat(refused.error().reason()).isEqualTo("no");
                });
    }

    @Test
    void aViewIsReadAsItWasSent() {
        first.shows("/queues", Samples.queues());
        List<QueueView> queues = client(FakeNode.SECRET, first.address()).get(QueueOperations.LIST.at());
        assertThat(queues).isEqualTo(Samples.queues());
    }

    @Test
    void theWatchLeavesANodeThatIsCutOffAndKnowsWhichLossItSaw() {
        first.shows(
                "/nodes",
                List.of(
                        Samples.node(Samples.N1, false),
                        Samples.node(Samples.N2, false),
                        Samples.node(Samples.N3, true)));
        second.shows(
                "/nodes",
                List.of(
                        Samples.node(Samples.N1, true),
                        Samples.node(Samples.N2, true),
                        Samples.node(Samples.N3, false)));
        NodeMonitor watch =
                new NodeMonitor(client(FakeNode.SECRET, first.address(), second.address()), Clock.systemUTC());
        assertThat(watch.read().downSince(Samples.N1)).isNull();
        watch.poll();
        ClusterState state = watch.read();
        assertThat(state.hasMajority()).isTrue();
        assertThat(state.downSince(Samples.N1)).isNull();
        assertThat(state.downSince(Samples.N3)).isNotNull();
        assertThat(watch.read().downSince(Samples.N3)).isEqualTo(state.downSince(Samples.N3));
    }

    @Test
    void clusterClockFollowsTheRespondingNode() {
        Instant nodeTime = Instant.parse("2001-01-01T00:00:00Z");
        first.on(
                "GET /cluster-name",
                request -> new FakeNode.Answer(
                        200, "{}", Map.of(ClockOffsets.HEADER, Long.toString(nodeTime.toEpochMilli()))));
        NodeClient client = client(FakeNode.SECRET, first.address());
        client.get(NAME);
        assertThat(new ClusterClock(client, Clock.systemUTC()).instant())
                .isBetween(nodeTime, nodeTime.plus(Duration.ofHours(1)));
    }

    private static Call<?> rename() {
        return ClusterOperations.SET_NAME.at().withBody(new NamedView("x"));
    }

    /** After the connect timeout, a login counts as slow. */
    private NodeClient impatientClient() {
        List<String> nodes = List.of(first.address(), second.address());
        return client(
                new ClusterSettings(nodes, FakeNode.SECRET, "", false, Duration.ofSeconds(2), PATIENCE, PATIENCE));
    }

    private static NodeClient client(String secret, String... nodes) {
        return client(new ClusterSettings(List.of(nodes), secret, "", false, PATIENCE, PATIENCE, PATIENCE));
    }

    private static NodeClient client(ClusterSettings settings) {
        Caller nobody = new Caller() {
            @Override
            public String name() {
                return "";
            }

            @Override
            public String identity() {
                return "";
            }

            @Override
            public String credential() {
                return "";
            }

            @Override
            public String via() {
                return "page";
            }
        };
        return new NodeClient(settings, nobody, ClusterConfiguration.mapper(), Clock.systemUTC());
    }
}
