package io.leveret.node.control.resource;

import static io.leveret.node.server.ControlFixture.expect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.node.LoggedLines;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Migration;
import io.leveret.node.server.ControlFixture;
import io.leveret.testing.ErrorLines;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Definitions that another release has stored, and this one cannot use: each is marked, logged, and can be deleted. */
@Timeout(120)
class UnusableDefinitionsTest {
    private static final VhostName V = new VhostName("/");
    private static ControlFixture node;

    private final LoggedLines log = new LoggedLines();

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new ControlFixture(directory);
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    private static void store(DefinitionChange change) {
        assertThat(node.broker()
                        .store()
                        .submit(change)
                        .toCompletableFuture()
                        .join()
                        .isRefused())
                .isFalse();
    }

    private static void parameter(String component, String name, Object value) {
        store(new DefinitionChange.PutParameter(new ParameterDefinition(V, component, name, value, null)));
    }

    private static void policy(String name, String pattern, Map<String, Object> keys) {
        store(new DefinitionChange.PutPolicy(new PolicyDefinition(V, name, pattern, ApplyTo.ALL, 0, keys)));
    }

    private static void awaitText(String path, String... parts) {
        await().untilAsserted(() -> assertThat(node.get(path).body()).contains(parts));
    }

    private static String problems() {
        return node.ask("POST", "/problem-list", "{\"limit\":10}").body();
    }

    @Test
    void aPolicy() {
        policy("invalid", "(", Map.of("max-length", 1L));
        policy("costly", "^(a+)+(?!b)$|b$", Map.of("max-length", 1L));
        assertThat(node.get("/policies/%2F/costly").body()).doesNotContain("error");
        String name = "a".repeat(200) + "b";
        expect(201, node.ask("PUT", "/queues/%2F/" + name, "{}"));

        expect(200, "it matches nothing: pattern should be", node.get("/policies/%2F/invalid"));
        expect(200, "cannot be evaluated for the name '" + name, node.get("/policies"));
        log.await("policy 'costly' of vhost '/': its pattern cannot be evaluated");
        assertThat(node.get("/definitions").body()).contains("costly").doesNotContain("\"error\"");

        expect(204, node.ask("DELETE", "/policies/%2F/invalid", ""));
        expect(204, node.ask("DELETE", "/policies/%2F/costly", ""));
    }

    @Test
    void aShovel() {
        ErrorLines.expect("cannot run: ");
        parameter("shovel", "bad", Map.of("src-uri", "amqp://u:secret@a b", "src-queue", "q", "dest-uri", "amqp://"));
        parameter(
                "shovel",
                "good",
                Map.of("src-uri", "amqp://", "src-queue", "q", "dest-uri", "amqp://", "dest-queue", "r"));

        awaitText("/shovels", "\"terminated\"", "invalid definition: src-uri", "\"running\"");
        log.await("the shovel 'bad' in vhost '/' cannot run");
        assertThat(log.has("secret")).isFalse();
        await().untilAsserted(() -> assertThat(problems())
                .contains("Bridge bad is down", "invalid definition: src-uri", "Correct or delete the definition.")
                .doesNotContain("secret"));

        expect(204, node.ask("DELETE", "/parameters/shovel/%2F/bad", ""));
        await().untilAsserted(() -> assertThat(problems()).doesNotContain("Bridge bad"));
        expect(204, node.ask("DELETE", "/parameters/shovel/%2F/good", ""));
    }

    @Test
    void aFederationLinkWhoseQueueAtTheUpstreamStays() {
        ErrorLines.expect("cannot run: ");
        expect(201, node.ask("PUT", "/vhosts/up", "{}"));
        expect(201, node.ask("PUT", "/exchanges/up/fed", "{\"type\":\"topic\"}"));
        expect(201, node.ask("PUT", "/exchanges/%2F/fed", "{\"type\":\"topic\"}"));
        parameter("federation-upstream", "north", Map.of("uri", "amqp:///up"));
        policy("fed", "^fed$", Map.of("federation-upstream", "north"));
        awaitText("/federation-links", "\"running\"");

        policy("fed", "^fed$", Map.of("federation-upstream-pattern", "("));

        awaitText("/federation-links", "\"error\"", "federation-upstream-pattern of policy 'fed'");
        log.await("the federation of exchange 'fed' in vhost '/' cannot run");
        await().until(() -> node.broker().bridges().localBridges().stream()
                .noneMatch(each -> each.task().startsWith("fed")));
        expect(200, "federation: fed ->", node.get("/queues/up"));

        expect(204, node.ask("DELETE", "/policies/%2F/fed", ""));
        expect(200, "[]", node.get("/federation-links"));
    }

    @Test
    void aMigration() {
        ErrorLines.expect("cannot run: ");
        expect(201, node.ask("PUT", "/queues/%2F/moving", "{}"));
        Migration migration =
                new Migration("", List.of("amqp://u:secret@a b:5672"), false, List.of(), 0, List.of(), null);
        store(new DefinitionChange.SetMigration(migration));

        awaitText("/migration", "\"moving\"", "the AMQP address of the other cluster is not valid");
        log.await("the migration of queue 'moving' in vhost '/' cannot run");

        expect(200, node.ask("DELETE", "/migration?force=true", ""));
        expect(404, node.get("/migration"));
    }
}
