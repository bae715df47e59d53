package io.leveret.node.broker.vhost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.deadletter.DeadLetterTarget;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.broker.definitions.Feature;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.vhost.BrokerException.Kind;
import io.leveret.node.cluster.metadata.FeatureFlags;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Routing of messages in a vhost. */
class VirtualHostTest extends VhostFixture {
    @Test
    void routingFollowsTheBindings() {
        declare("a", "b");
        assertThat(routed("", "a")).containsExactly("a");
        assertThat(routed("", "nosuch")).isEmpty();
        assertThat(routed("amq.direct", "k")).isEmpty();
        now(vhost.bindQueue("a", "amq.direct", "k", Map.of(), ME));
        assertThat(routed("amq.direct", "k")).containsExactly("a");
        now(vhost.bindQueue("b", "amq.direct", "k", Map.of(), ME));
        assertThat(routed("amq.direct", "k")).containsExactly("a", "b");
        now(vhost.deleteQueue("a", false, false, ME));
        assertThat(routed("amq.direct", "k")).containsExactly("b");
        now(vhost.unbindQueue("b", "amq.direct", "k", Map.of(), ME));
        assertThat(routed("amq.direct", "k")).isEmpty();
        assertThatThrownBy(() -> routed("nosuch", "k")).hasMessage("no exchange 'nosuch' in vhost '/'");
    }

    @Test
    void theQueueOfCopiesGetsWhatReachesADurableQueue() {
        declare("a");
        assertThat(routed("", "a")).containsExactly("a");
        now(vhost.declareQueue(new QueueDeclaration(QueueKind.STANDBY_NAME, false, true, false, false, Map.of()), ME));
        now(vhost.declareQueue(new QueueDeclaration("passing", false, false, false, false, Map.of()), ME));
        assertThat(routed("", "a")).containsExactly("a", QueueKind.STANDBY_NAME);

        assertThat(routed("", "nosuch")).isEmpty();
        assertThat(routed("", "passing")).containsExactly("passing");
        assertThat(admit(PublishSource.STANDBY, message("", "a")).queues()).hasSize(1);
        assertThat(admit(PublishSource.DEAD_LETTER, message("", "a")).queues()).hasSize(1);
    }

    @Test
    void neitherTheDefaultExchangeNorAStoredBindingReachesInternalQueues() {
        declare(QueueKind.STANDBY_NAME);
        now(vhost.declareExchange(exchange("later", "x-delayed-message", "x-delayed-type", "direct"), null));
        now(vhost.declareExchange(exchange("detour", "direct", "alternate-exchange", ""), null));
        for (String each : List.of(QueueKind.STANDBY_NAME, "amq.delayed.later")) {
            assertThat(routed("", each)).isEmpty();
            assertThat(routed("", "nosuch", "CC", List.of(each))).isEmpty();
            assertThat(routed("detour", each)).isEmpty();
            definitions.agree(new DefinitionChange.Bind(new BindingDefinition(
                    ExchangeName.of("/", "amq.fanout"),
                    new BindingDefinition.Destination(BindingDefinition.Kind.QUEUE, each),
                    "",
                    Map.of())));
            assertThat(routed("amq.fanout", "")).isEmpty();
            assertThat(admit(PublishSource.DEAD_LETTER, message("", each)).queues())
                    .isEmpty();
        }
        assertThat(routed("later", "k", "x-delay", 5)).contains("amq.delayed.later");
    }

    @Test
    void internalQueuesDoNotCountAgainstTheLimitOnceAllNodesAgree() {
        definitions.agree(new DefinitionChange.PutParameter(
                new ParameterDefinition(ROOT, "vhost-limits", "limits", Map.of("max-queues", 1L), null)));
        declare(QueueKind.STANDBY_NAME);
        String full = "cannot declare queue '%s': queue limit in vhost '/' (1) is reached";
        assertRefused(vhost.declareQueue(queue("a"), ME), Kind.PRECONDITION_FAILED, full.formatted("a"));

        definitions.agree(FeatureFlags.changeToEnable(Feature.INTERNAL_QUEUES.flag()));

        declare("a");
        now(vhost.declareExchange(exchange("later", "x-delayed-message", "x-delayed-type", "direct"), null));
        assertRefused(vhost.declareQueue(queue("b"), ME), Kind.PRECONDITION_FAILED, full.formatted("b"));
    }

    @Test
    void copiesNeverBecomeDeadLetters() {
        declare(QueueKind.STANDBY_NAME);
        QueueDefinition copies = definitions.image().queue(new QueueName(ROOT, QueueKind.STANDBY_NAME));
        EffectivePolicy forAll =
                new EffectivePolicy("all", List.of(), null, Map.of("dead-letter-exchange", "dead"), null, Map.of());
        assertThat(DeadLetterTarget.of(copies, forAll)).isNull();
    }

    @Test
    void cachedRoutesThroughOtherExchangesFollowTheirChanges() {
        declare("a");
        now(vhost.declareExchange(exchange("e", "fanout"), null));
        now(vhost.bindExchange("e", "amq.topic", "#", Map.of()));
        assertThat(routed("amq.topic", "k")).isEmpty();
        now(vhost.bindQueue("a", "e", "", Map.of(), ME));
        assertThat(routed("amq.topic", "k")).containsExactly("a");
    }

    @Test
    void aHeadersExchangeRoutesByHeaders() {
        declare("a");
        now(vhost.bindQueue("a", "amq.headers", "", Map.of("n", 1), ME));
        assertThat(routed("amq.headers", "k", "n", 1)).containsExactly("a");
        assertThat(routed("amq.headers", "k", "n", 2)).isEmpty();
        assertThat(routed("amq.headers", "k")).isEmpty();
    }

    @Test
    void ccAndBccNameFurtherRoutingKeysAndBccIsRemovedWhileOlderNodesMayDeliver() {
        declare("a", "b", "c");
        RoutedMessage routed =
                admit(PublishSource.CLIENT, message("", "a", "CC", List.of("b"), "BCC", List.of("c", "a")));
        assertThat(routed.queues()).hasSize(3);
        assertThat(MessageProperties.of(routed.message()).headers()).containsOnlyKeys("CC");
        now(vhost.bindQueue("b", "amq.direct", "2", Map.of(), ME));
        assertThat(routed("amq.direct", "1", "CC", List.of("2"))).containsExactly("b");
        assertThat(routed("amq.direct", "1")).isEmpty();
        assertThat(routed("", "a", "ACC", 5)).containsExactly("a");
        assertThatThrownBy(() -> routed("", "a", "CC", "b"))
                .hasMessage("invalid message: {unacceptable_type_in_header,\"CC\",longstr}");
    }

    @Test
    void removingBccKeepsTheBytesOfAllOtherHeaders() {
        declare("a", "b");
        String blind = "03424343" + "4100000006" + "530000000162";
        String before = "0161" + "42ff" + "0162" + "5300000002c328";
        String after = "0163" + "69ffffffff" + "0164" + "7405";
        byte[] header = HexFormat.of().parseHex("200000000027" + before + blind + after);
        RoutedMessage routed = admit(PublishSource.CLIENT, new Message("", "a", header, new byte[0], false));
        assertThat(routed.queues()).hasSize(2);
        assertThat(HexFormat.of().formatHex(routed.message().header())).isEqualTo("200000000018" + before + after);
    }

    @Test
    void internalExchangesRefusePublishesOfClients() {
        now(vhost.declareExchange(
                new ExchangeDefinition(ExchangeName.of("/", "xint"), "fanout", true, false, true, Map.of()), null));
        assertThatThrownBy(() -> routed("xint", "k"))
                .isInstanceOfSatisfying(
                        BrokerException.class,
                        refusal -> assertThat(refusal.kind()).isEqualTo(Kind.ACCESS_REFUSED))
                .hasMessage("cannot publish to internal exchange 'xint' in vhost '/'");
        assertThat(admit(PublishSource.DEAD_LETTER, message("xint", "k")).queues())
                .isEmpty();
    }

    @Test
    void theAlternateExchangeOfTheArgumentOverridesThePolicy() {
        declare("argument", "policy");
        now(vhost.declareExchange(exchange("one", "direct", "alternate-exchange", "ae1"), null));
        now(vhost.declareExchange(exchange("two", "direct"), null));
        now(vhost.declareExchange(exchange("ae1", "fanout"), null));
        now(vhost.declareExchange(exchange("ae2", "fanout"), null));
        now(vhost.bindQueue("argument", "ae1", "", Map.of(), ME));
        now(vhost.bindQueue("policy", "ae2", "", Map.of(), ME));
        assertThat(routed("two", "k")).isEmpty();
        definitions.agree(new DefinitionChange.PutPolicy(
                new PolicyDefinition(ROOT, "p", "", ApplyTo.EXCHANGES, 0, Map.of("alternate-exchange", "ae2"))));
        assertThat(routed("one", "k")).containsExactly("argument");
        assertThat(routed("two", "k")).containsExactly("policy");
        definitions.agree(new DefinitionChange.DeletePolicy(ROOT, "p"));
        assertThat(routed("two", "k")).isEmpty();
    }

    @Test
    void aMessageGoesToEveryBoundQueue() {
        declare("a", "b");
        now(vhost.bindQueue("a", "amq.fanout", "", Map.of(), ME));
        now(vhost.bindQueue("b", "amq.fanout", "", Map.of(), ME));
        assertThat(admit(PublishSource.CLIENT, message("amq.fanout", "")).queues())
                .hasSize(2);
        assertThat(admit(PublishSource.CLIENT, message("", "nosuch")).queues()).isEmpty();
    }

    @Test
    void theRoutesOfAllExchangesTogetherAreBounded() {
        for (int i = 0; i < 200; i++) {
            declare("q" + i);
            now(vhost.bindQueue("q" + i, "amq.topic", "#", Map.of(), ME));
        }

        for (int i = 0; i < 2_000; i++) {
            assertThat(admit(PublishSource.CLIENT, message("amq.topic", "k" + i))
                            .queues())
                    .hasSize(200);
            assertThat(vhosts.routeCache.bytes()).isLessThanOrEqualTo(RouteCache.MAX_BYTES);
        }
    }

    @Test
    void aFanoutHasOneRouteForAllKeysWhichGoesWithTheExchange() {
        declare("a");
        now(vhost.declareExchange(exchange("news", "fanout"), null));
        now(vhost.bindQueue("a", "news", "", Map.of(), ME));
        routed("news", "first");
        long one = vhosts.routeCache.bytes();

        for (int i = 0; i < 100; i++) {
            assertThat(routed("news", "k" + i)).containsExactly("a");
        }
        assertThat(vhosts.routeCache.bytes()).isPositive().isEqualTo(one);

        now(vhost.deleteExchange("news", false));
        assertThat(vhosts.routeCache.bytes()).isZero();
    }

    @Test
    void aFanoutWithoutBindingsRoutesByTheKeysOfItsAlternate() {
        declare("a", "b");
        now(vhost.declareExchange(exchange("news", "fanout", "alternate-exchange", ""), null));

        assertThat(routed("news", "a")).containsExactly("a");
        assertThat(routed("news", "b")).containsExactly("b");
    }

    @Test
    void aDeletedVhostIsForgottenWithoutALookUp() {
        definitions.agree(new DefinitionChange.DeleteVhost(ROOT));
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(ROOT, "", List.of())));

        assertThat(vhosts.find(ROOT)).isNotSameAs(vhost);
    }

    @Test
    void vhostsFollowTheDefinitions() {
        VhostName other = new VhostName("other");
        assertThat(vhosts.find(other)).isNull();
        definitions.setBehind(true);
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(other, "", List.of())));
        assertThat(vhosts.find(other)).isNull();
        VirtualHost found = now(vhosts.lookUp(other));
        assertThat(found.name()).isEqualTo(other);
        assertThat(now(vhosts.lookUp(other))).isSameAs(found);
        now(definitions.submit(new DefinitionChange.DeleteVhost(other)));
        assertThat(vhosts.find(other)).isNull();
        now(vhost.catchUp());
    }
}
