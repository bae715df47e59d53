package io.leveret.node.broker.schedule;

import static io.leveret.node.broker.schedule.Changes.VHOST;
import static io.leveret.node.broker.schedule.Changes.applyAll;
import static io.leveret.node.broker.schedule.Changes.binding;
import static io.leveret.node.broker.schedule.Changes.exchange;
import static io.leveret.node.broker.schedule.Changes.policy;
import static io.leveret.node.broker.schedule.Changes.queue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.UserName;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.DelayQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChangeScheduleTest {
    private static final DefinitionsImage EMPTY_VHOST = applyAll(DefinitionsImage.EMPTY, Flags.ALL.setUp());
    private static final DefinitionsImage WITH_QUEUE = applyAll(EMPTY_VHOST, List.of(queue("work", Map.of())));
    private static final DefinitionChange DEAD_LETTERING =
            policy("all", ".*", 0, Map.of("ha-mode", "all", "dead-letter-exchange", "dlx"));

    private static List<DefinitionsImage> states(DefinitionsImage before, Stream<List<DefinitionChange>> steps) {
        List<DefinitionsImage> states = new ArrayList<>(List.of(before));
        steps.forEach(step -> states.add(applyAll(states.get(states.size() - 1), step)));
        return states;
    }

    private static List<DefinitionsImage> statesByBatch(DefinitionsImage before, List<DefinitionChange> changes) {
        return states(
                before, new ChangeSchedule(before, changes).batches().stream().map(Batch::changes));
    }

    private static List<DefinitionChange> order(DefinitionsImage before, List<DefinitionChange> changes) {
        return new ChangeSchedule(before, changes)
                .batches().stream().flatMap(batch -> batch.changes().stream()).toList();
    }

    private static List<DefinitionChange> repeat(
            int count, IntFunction<List<DefinitionChange>> each, DefinitionChange... first) {
        return Stream.concat(
                        Stream.of(first),
                        IntStream.range(0, count).mapToObj(each).flatMap(List::stream))
                .toList();
    }

    /** A batch can end after any group, depending on what else the file has. */
    @ParameterizedTest
    @EnumSource
    void noBoundaryBetweenGroupsHarmsAClient(Flags flags) {
        for (int seed = 0; seed < 1000; seed++) {
            RandomTransition transition = new RandomTransition(seed, flags, false);
            List<Batch> batches = new ChangeSchedule(transition.before(), transition.difference()).batches();
            try {
                TransitionChecker.check(
                        states(transition.before(), batches.stream().flatMap(batch -> batch.groups().stream())), flags);
                assertThat(batches.stream().flatMap(batch -> batch.changes().stream()))
                        .containsExactlyInAnyOrderElementsOf(transition.difference());
                assertThat(batches.size() <= 1 || flags != Flags.ALL).isTrue();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void theCheckerRejectsBothFixedOrders() {
        List<DefinitionChange> target =
                List.of(exchange("dlx", "fanout", Map.of()), queue("dlq", Map.of()), binding("dlx", "dlq", ""));
        List<DefinitionChange> policies = List.of(DEAD_LETTERING);

        assertThatThrownBy(() -> TransitionChecker.check(states(WITH_QUEUE, Stream.of(policies, target)), Flags.ALL))
                .hasMessageContaining("missing targets of queue work");
        assertThatThrownBy(() -> TransitionChecker.check(states(WITH_QUEUE, Stream.of(target, policies)), Flags.ALL))
                .hasMessageContaining("the policy of");
    }

    @Test
    void theRetryLoopsOfManyQueuesAreKeptApartByTheirKeys() {
        List<DefinitionChange> changes = repeat(
                1000,
                i -> List.of(
                        queue(
                                "work" + i,
                                Map.of("x-dead-letter-exchange", "retry", "x-dead-letter-routing-key", "k" + i)),
                        queue(
                                "wait" + i,
                                Map.of("x-dead-letter-exchange", "main", "x-dead-letter-routing-key", "k" + i)),
                        binding("main", "work" + i, "k" + i),
                        binding("retry", "wait" + i, "k" + i)),
                policy("ha", ".*", 0, Map.of("ha-mode", "all")),
                exchange("main", "direct", Map.of()),
                exchange("retry", "direct", Map.of()));

        List<DefinitionsImage> states = statesByBatch(WITH_QUEUE, changes);

        TransitionChecker.check(states, Flags.ALL);
        assertThat(states).hasSizeBetween(9, 10);
        assertThat(ChangeSchedule.findEarlyQueues(WITH_QUEUE, changes)).isEmpty();
    }

    /** Following every binding for every key would take quadratic memory, and join all loops into one. */
    @Test
    void retryLoopsThroughFurtherExchangesAreKeptApartByTheirKeys() {
        List<DefinitionChange> changes = repeat(
                2 * BatchSize.MAX_QUEUES,
                i -> List.of(
                        queue("q" + i, Map.of("x-dead-letter-exchange", "retry", "x-dead-letter-routing-key", "k" + i)),
                        exchange("x" + i, "fanout", Map.of()),
                        binding("x" + i, "q" + i, ""),
                        binding("retry", BindingDefinition.Kind.EXCHANGE, "x" + i, "k" + i)));
        DefinitionsImage before = applyAll(EMPTY_VHOST, List.of(exchange("retry", "direct", Map.of())));

        assertThat(new ChangeSchedule(before, changes).batches().stream().flatMap(batch -> batch.groups().stream()))
                .hasSize(2 * BatchSize.MAX_QUEUES)
                .allMatch(loop -> loop.size() == 4);
    }

    @Test
    void aPolicyFollowsTargetsThatAreTooManyForOneCommand() {
        List<DefinitionChange> changes = repeat(
                BatchSize.MAX_QUEUES + 1,
                i -> List.of(queue("dlq" + i, Map.of()), binding("dlx", "dlq" + i, "")),
                DEAD_LETTERING,
                queue("other", Map.of()),
                exchange("dlx", "fanout", Map.of()));

        TransitionChecker.check(statesByBatch(WITH_QUEUE, changes), Flags.NONE);
        assertThat(order(WITH_QUEUE, changes)).endsWith(DEAD_LETTERING, queue("other", Map.of()));
        assertThat(ChangeSchedule.findEarlyQueues(WITH_QUEUE, changes)).hasSize(BatchSize.MAX_QUEUES + 1);
        assertThat(ChangeSchedule.findEarlyQueues(EMPTY_VHOST, changes))
                .as("no existing queue makes the policy wait")
                .isEmpty();
    }

    @Test
    void aLongChainOfTargetsIsDeclaredFromItsEnd() {
        List<DefinitionChange> changes = repeat(
                20_000,
                i -> List.of(queue(
                        "q" + i, Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "q" + (i + 1)))));

        List<DefinitionChange> order = order(EMPTY_VHOST, changes);

        assertThat(IntStream.range(0, 20_000)).allMatch(i -> order.get(i).equals(changes.get(19_999 - i)));
    }

    @Test
    void policiesThatAreTooLargeForOneCommandAreSavedFromTheTopAndThenDeleted() {
        DefinitionsImage before = applyAll(WITH_QUEUE, List.of(policy("old", ".*", 9, Map.of("ha-mode", "all"))));
        Map<String, Object> large = Map.of("dead-letter-routing-key", "x".repeat(900_000));
        List<DefinitionChange> changes = repeat(
                3, i -> List.of(policy("p" + i, ".*", i, large)), new DefinitionChange.DeletePolicy(VHOST, "old"));

        assertThat(order(before, changes))
                .containsExactly(changes.get(3), changes.get(2), changes.get(1), changes.get(0));
        assertThat(new ChangeSchedule(before, changes).batches()).hasSize(2);
    }

    @Test
    void aNewVhostGetsItsPoliciesThenItsPermissionsWithoutTheDefaultsThatTheyReplace() {
        UserName user = new UserName("u");
        DefinitionChange putUser = new DefinitionChange.PutUser(new UserDefinition(user, "", "", List.of()));
        DefinitionChange wide =
                new DefinitionChange.PutPermission(new PermissionDefinition(user, VHOST, ".*", ".*", ".*"));
        DefinitionChange narrow =
                new DefinitionChange.PutPermission(new PermissionDefinition(user, VHOST, "", "", "^q"));
        DefinitionChange queue = queue("q", Map.of());

        assertThat(order(
                        DefinitionsImage.EMPTY, List.of(Changes.vhost(), putUser, wide, narrow, queue, DEAD_LETTERING)))
                .containsExactly(putUser, Changes.vhost(), DEAD_LETTERING, narrow, queue);
    }

    @Test
    void aQueueLimitPrecedesTheQueuesUnlessTheyExceedIt() {
        DefinitionChange queue = queue("q", Map.of());
        IntFunction<DefinitionChange> limit = max -> new DefinitionChange.PutParameter(new ParameterDefinition(
                VHOST, ParameterDefinition.VHOST_LIMITS, "limits", Map.of("max-queues", (long) max), null));

        assertThat(order(WITH_QUEUE, List.of(queue, limit.apply(2)))).containsExactly(limit.apply(2), queue);
        assertThat(order(WITH_QUEUE, List.of(queue, limit.apply(1)))).containsExactly(queue, limit.apply(1));

        // Internal queues count while a new cluster, which has no feature flags yet, loads its definitions.
        var delayed = (DefinitionChange.DeclareExchange)
                exchange("later", "x-delayed-message", Map.of("x-delayed-type", "direct"));
        DefinitionChange internal = new DefinitionChange.DeclareQueue(DelayQueue.of(delayed.exchange()), null);
        assertThat(order(DefinitionsImage.EMPTY, List.of(Changes.vhost(), queue, internal, limit.apply(1))))
                .endsWith(limit.apply(1));
    }
}
