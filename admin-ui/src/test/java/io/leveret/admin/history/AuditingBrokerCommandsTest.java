package io.leveret.admin.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.fixture.AdminTest;
import io.leveret.admin.fixture.FakeNode;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.timeline.TimelineEntry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.data.domain.Sort;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;

class AuditingBrokerCommandsTest extends AdminTest {

    @Autowired
    private BrokerCommands commands;

    @Autowired
    private ChangeRepository changes;

    @BeforeEach
    void signIn() {
        changes.deleteAll();
        SignedInUser ops = new SignedInUser("ops", List.of("administrator"), List.of("/"), "", null, false);
        SecurityContextHolder.getContext()
                .setAuthentication(UsernamePasswordAuthenticationToken.authenticated(ops, null, List.of()));
    }

    @AfterEach
    void signOut() {
        SecurityContextHolder.clearContext();
    }

    @Test
    void aChangeIsRecordedWithTheStateBeforeAndAfter() {
        commands.apply(PolicyOperations.POLICIES
                .save
                .at("/", "ha-all")
                .withBody(Map.of("pattern", "^b", "definition", Map.of("ha-mode", "all"))));
        assertThat(newest()).satisfies(change -> {
            assertThat(change.author().user()).isEqualTo("ops");
            assertThat(change.action().verb()).isEqualTo("save");
            assertThat(change.action().kind()).isEqualTo("policy");
            assertThat(change.result().outcome()).isEqualTo("done");
            assertThat(change.result().before()).contains("^orders");
            assertThat(change.result().after()).contains("\"^b\"");
        });
    }

    @Test
    void aRefusedChangeIsRecordedWithItsReason() {
        assertThatThrownBy(() -> commands.apply(PolicyOperations.POLICIES
                        .save
                        .at("/", "ha-all")
                        .withBody(Map.of("pattern", "", "definition", Map.of()))))
                .isInstanceOf(BrokerRefusedException.class);
        assertThat(newest().result().outcome()).isEqualTo("refused");
        assertThat(newest().result().reason()).contains("no policy provided");
        assertThat(newest().result().after()).isNull();
    }

    @Test
    void anUnknownOutcomeIsRecorded() {
        NODE.on(
                "DELETE /policies/%2F/ha-all",
                request -> {
                    throw new IOException("cut");
                });
        assertThatThrownBy(() -> commands.apply(PolicyOperations.POLICIES.delete.at("/", "ha-all")));
        assertThat(newest().result().outcome()).isEqualTo("unknown");
        assertThat(newest().result().before()).contains("^orders");
    }

    @Test
    void passwordHashesAreNotRecorded() {
        NODE.on("PUT /users/guest", request -> FakeNode.empty(204));
        commands.apply(UserOperations.SAVE.at("guest").withBody(Map.of("password", "geheim")));
        assertThat(newest().result().before()).contains("administrator").doesNotContain("aGFzaA==");
        assertThat(newest().result().after()).doesNotContain("aGFzaA==").doesNotContain("geheim");
    }

    @Test
    void queuesAreRecordedWithoutStatistics() {
        NODE.on("DELETE /queues/%2F/plain", request -> FakeNode.empty(204));
        NODE.forget();
        commands.apply(QueueOperations.DELETE.at("/", "plain"));
        assertThat(newest().result().before()).contains("\"name\":\"plain\"");
        assertThat(NODE.received())
                .extracting(FakeNode.Received::target)
                .containsExactly(
                        "/queues/%2F/plain?disable_stats=true",
                        "/queues/%2F/plain", "/queues/%2F/plain?disable_stats=true");
    }

    private TimelineEntry newest() {
        return changes.findAll(Sort.by("id").descending()).get(0).toEntry();
    }
}
