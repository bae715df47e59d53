package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Declarations that find their object in this node's definitions, and so propose nothing. */
class StaleDefinitionsTest extends VhostFixture {
    private static final ExchangeDefinition EVENTS =
            new ExchangeDefinition(ExchangeName.of("/", "events"), "topic", true, false, false, Map.of());

    @BeforeEach
    void declareAll() {
        now(vhost.declareExchange(EVENTS, null));
        now(vhost.declareQueue(queue("q"), ME));
        now(vhost.bindQueue("q", "events", "#", Map.of(), ME));
    }

    @Test
    void aRedeclarationWaitsUntilEveryNodeRoutesWithIt() {
        CompletableFuture<Void> propagated = new CompletableFuture<>();
        definitions.setPropagation(propagated);

        List<CompletionStage<?>> responses = List.of(
                vhost.declareExchange(EVENTS, null),
                vhost.declareExchangePassive("events"),
                vhost.declareQueue(queue("q"), ME),
                vhost.declareQueuePassive("q", ME),
                vhost.bindQueue("q", "events", "#", Map.of(), ME));

        assertThat(responses).allSatisfy(each -> assertThat(each).isNotDone());
        propagated.complete(null);
        assertThat(responses).allSatisfy(each -> assertThat(each).isCompleted());
    }

    @Test
    void aStaleNodeDoesNotAcknowledgeAQueueThatAnotherHasDeleted() {
        CompletableFuture<Void> lease = new CompletableFuture<>();
        definitions.setLease(lease);
        definitions.setBehind(true);
        definitions.agree(new DefinitionChange.DeleteQueue(QueueName.of("/", "q")));

        CompletionStage<?> declared = vhost.declareQueue(queue("q"), ME);
        assertThat(declared).isNotDone();
        assertThat(vhost.declareQueuePassive("q", ME)).isNotDone();
        definitions.fetchLatest();
        lease.complete(null);

        assertThat(declared).isCompleted();
        assertThat(definitions.image().queue(QueueName.of("/", "q"))).isNotNull();
    }

    @Test
    void aStaleNodeDoesNotAcknowledgeABindingThatAnotherHasRemoved() {
        BindingDefinition binding =
                definitions.image().bindingsFrom(EVENTS.name()).iterator().next();
        CompletableFuture<Void> lease = new CompletableFuture<>();
        definitions.setLease(lease);
        definitions.setBehind(true);
        definitions.agree(new DefinitionChange.Unbind(binding));

        CompletionStage<Void> bound = vhost.bindQueue("q", "events", "#", Map.of(), ME);
        assertThat(bound).isNotDone();
        definitions.fetchLatest();
        lease.complete(null);

        assertThat(bound).isCompleted();
        assertThat(definitions.image().hasBinding(binding)).isTrue();
    }
}
