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
            assertThat(change.toEntry().author().user()).isEqualTo("ops");
            assertThat(change.verb()).isEqualTo("save");
            assertThat(change.kind()).isEqualTo("policy");
            assertThat(change.outcome()).isEqualTo(Change.Outcome.DONE);
            assertThat(change.before()).contains("^orders");
            assertThat(change.after()).contains("\"^b\"");
        });
    }

    @Test
    void aRefusedChangeIsRecordedWithItsReason() {
        assertThatThrownBy(() -> commands.apply(PolicyOperations.POLICIES
                        .save
                        .at("/", "ha-all")
                        .withBody(Map.of("pattern", "", "definition", Map.of()))))
                .isInstanceOf(BrokerRefusedException.class);
        assertThat(newest().outcome()).isEqualTo(Change.Outcome.REFUSED);
        assertThat(newest().reason()).contains("no policy provided");
        assertThat(newest().after()).isNull();
    }

    @Test
    void anUnknownOutcomeIsRecorded() {
        NODE.on(
                "DELETE /policies/%2F/ha-all",
                request -> {
                    throw new IOException("cut");
                });
        assertThatThrownBy(() -> commands.apply(PolicyOperations.POLICIES.delete.at("/", "ha-all")));
        assertThat(newest().outcome()).isEqualTo(Change.Outcome.UNKNOWN);
        assertThat(newest().before()).contains("^orders");
    }

    @Test
    void passwordHashesAreNotRecorded() {
        NODE.on("PUT /users/guest", request -> FakeNode.empty(204));
        commands.apply(UserOperations.SAVE.at("guest").withBody(Map.of("password", "geheim")));
        assertThat(newest().before()).contains("administrator").doesNotContain("aGFzaA==");
        assertThat(newest().after()).doesNotContain("aGFzaA==").doesNotContain("geheim");
    }

    @Test
    void queuesAreRecordedWithoutStatistics() {
        NODE.on("DELETE /queues/%2F/plain", request -> FakeNode.empty(204));
        NODE.forget();
        commands.apply(QueueOperations.DELETE.at("/", "plain"));
        assertThat(newest().before()).contains("\"name\":\"plain\"");
        assertThat(NODE.received())
                .extracting(FakeNode.Received::target)
                .containsExactly(
                        "/queues/%2F/plain?disable_stats=true",
                        "/queues/%2F/plain", "/queues/%2F/plain?disable_stats=true");
    }

    private Change newest() {
        return changes.findAll(Sort.by("id").descending()).get(0);
    }
}
