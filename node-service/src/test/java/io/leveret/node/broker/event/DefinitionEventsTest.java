package io.leveret.node.broker.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.ExchangeName;
import io.leveret.model.QueueName;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BindingDefinition;
import io.leveret.model.definition.BindingDefinition.Destination;
import io.leveret.model.definition.BindingDefinition.Kind;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.TopicPermissionDefinition;
import io.leveret.model.definition.UserDefinition;
import io.leveret.model.definition.VhostDefinition;
import io.leveret.node.broker.definitions.AuthoredChange;
import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.InMemoryDefinitions;
import io.leveret.node.broker.definitions.PredeclaredExchanges;
import io.leveret.node.broker.definitions.VhostSettings;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.runtime.SystemClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DefinitionEventsTest {
    private static final VhostName V = new VhostName("v");
    private static final UserName U = new UserName("u");

    private DefinitionsImage image = DefinitionsImage.EMPTY;

    /** The events of a change, each as its kind and what {@link #shown} leaves of its fields. */
    private List<String> events(DefinitionChange change) {
        DefinitionChange.AppliedChange applied = change.applyTo(image);
        assertThat(applied.outcome().isRefused())
                .as(applied.outcome().toString())
                .isFalse();
        AuthoredChange authored = new AuthoredChange("ann", applied.delta(), image, applied.image());
        image = applied.image();
        return DefinitionEvents.eventsFor(authored).stream()
                .map(DefinitionEventsTest::shown)
                .toList();
    }

    private static String shown(BrokerEvent event) {
        Map<String, Object> fields = new TreeMap<>(event.fields());
        assertThat(fields.remove("user_who_performed_action")).isEqualTo("ann");
        return event.kind() + " " + fields;
    }

    @BeforeEach
    void vhostAndUser() {
        assertThat(events(new DefinitionChange.PutVhost(new VhostDefinition(V, "text", List.of("t")))))
                .hasSize(8)
                .startsWith(
                        "vhost.created {default_queue_type=undefined, description=text, name=v, tags=[t], tracing=false}")
                .contains("exchange.created {arguments=[], auto_delete=false, durable=true, internal=true,"
                        + " name=amq.rabbitmq.trace, policy=, type=topic, vhost=v}");
        assertThat(user("hash", "monitoring"))
                .containsExactly("user.created {name=u}", "user.tags.set {name=u, tags=[monitoring]}");
    }

    private List<String> user(String hash, String... tags) {
        return events(new DefinitionChange.PutUser(new UserDefinition(U, hash, "", List.of(tags))));
    }

    private static DefinitionChange parameter(String component, String name, Object value) {
        return new DefinitionChange.PutParameter(new ParameterDefinition(V, component, name, value, null));
    }

    @Test
    void queuesAndBindings() {
        QueueName queue = new QueueName(V, "q");
        assertThat(events(new DefinitionChange.DeclareQueue(
                        new QueueDefinition(queue, true, false, false, Map.of("x-max-length", 5)), null)))
                .containsExactly("queue.created {arguments=[{<<\"x-max-length\">>,signedint,5}], auto_delete=false,"
                        + " durable=true, exclusive=false, name=q, owner_pid=, vhost=v}");
        String binding = "{arguments=[], destination_kind=queue, destination_name=q, routing_key=k,"
                + " source_kind=exchange, source_name=amq.topic, vhost=v}";
        assertThat(events(new DefinitionChange.Bind(new BindingDefinition(
                        new ExchangeName(V, "amq.topic"), new Destination(Kind.QUEUE, "q"), "k", Map.of()))))
                .containsExactly("binding.created " + binding);
        assertThat(events(new DefinitionChange.DeleteQueue(queue)))
                .containsExactly("binding.deleted " + binding, "queue.deleted {name=q, vhost=v}");
    }

    @Test
    void usersAndPermissions() {
        assertThat(user("other", "monitoring")).containsExactly("user.password.changed {name=u}");
        assertThat(user("")).containsExactly("user.password.cleared {name=u}", "user.tags.set {name=u, tags=[]}");
        DefinitionChange grant = new DefinitionChange.PutPermission(new PermissionDefinition(U, V, "c", "w", "r"));
        assertThat(events(grant)).containsExactly("permission.created {configure=c, read=r, user=u, vhost=v, write=w}");
        assertThat(events(new DefinitionChange.PutTopicPermission(
                        new TopicPermissionDefinition(U, V, "amq.topic", "w", "r"))))
                .containsExactly("topic.permission.created {exchange=amq.topic, read=r, user=u, vhost=v, write=w}");
        assertThat(events(new DefinitionChange.DeleteTopicPermission(U, V, null)))
                .containsExactly("topic.permission.deleted {exchange=amq.topic, user=u, vhost=v}");
        assertThat(events(new DefinitionChange.DeletePermission(U, V)))
                .containsExactly("permission.deleted {user=u, vhost=v}");
        assertThat(events(new DefinitionChange.SetUserLimit(U, "max-channels", 5L)))
                .containsExactly("user.limits.set {max-channels=5, name=limits, username=u}");
        assertThat(events(new DefinitionChange.SetUserLimit(U, "max-channels", null)))
                .containsExactly("user.limits.cleared {name=limits, username=u}");
        events(grant);
        assertThat(events(new DefinitionChange.DeleteUser(U))).containsExactly("user.deleted {name=u}");
    }

    @Test
    void policiesParametersAndLimits() {
        PolicyDefinition policy = new PolicyDefinition(V, "p", "^a", ApplyTo.QUEUES, 4, Map.of("max-length", 3));
        String content = "apply-to=queues, definition={max-length=3}";
        assertThat(events(new DefinitionChange.PutPolicy(policy)))
                .containsExactly("policy.set {" + content + ", name=p, pattern=^a, priority=4, vhost=v}");
        assertThat(events(new DefinitionChange.DeletePolicy(V, "p")))
                .containsExactly("policy.cleared {name=p, vhost=v}");
        assertThat(events(new DefinitionChange.PutOperatorPolicy(policy)))
                .hasSize(2)
                .contains("policy.set {" + content + ", name=p, pattern=^a, priority=4, vhost=v}");
        assertThat(events(new DefinitionChange.DeleteOperatorPolicy(V, "p")))
                .containsExactly(
                        "parameter.cleared {component=operator_policy, name=p, vhost=v}",
                        "operator.policy.cleared {name=p, vhost=v}");
        assertThat(events(parameter("vhost-limits", "limits", Map.of("max-queues", 9L))))
                .containsExactly(
                        "parameter.set {component=vhost-limits, name=limits, value={max-queues=9}, vhost=v}",
                        "vhost.limits.set {max-queues=9, name=limits, vhost=v}");
        assertThat(events(new DefinitionChange.SetVhostSettings(V, new VhostSettings(true, null))))
                .containsExactly(
                        "vhost.updated {default_queue_type=undefined, description=text, name=v, tags=[t], tracing=true}");
        assertThat(events(new DefinitionChange.PutVhost(new VhostDefinition(V, "new", List.of()))))
                .containsExactly(
                        "vhost.updated {default_queue_type=undefined, description=new, name=v, tags=[], tracing=true}");
        assertThat(events(new DefinitionChange.PutGlobalParameter("g", 1)))
                .containsExactly("parameter.set {component=global, name=g, value=1}");
        assertThat(events(new DefinitionChange.SetFeatureFlag("f", true))).isEmpty();
        assertThat(events(new DefinitionChange.DeleteVhost(V)))
                .contains("vhost.limits.cleared {name=limits, vhost=v}", "exchange.deleted {name=amq.fanout, vhost=v}")
                .endsWith("vhost.deleted {name=v}")
                .noneMatch(each -> each.contains("vhost-settings"));
    }

    @Test
    void passwordsAreHidden() {
        Map<String, Object> shovel = Map.of(
                "src-uri", "amqp://user:secret@a:1",
                "dest-uri", List.of("amqps://b?password=secret&x=y", "amqp://user:se@cret@c"),
                "password", "secret");
        assertThat(events(parameter("shovel", "s", shovel)).toString())
                .contains("amqp://user:(hidden)@a:1", "amqps://b?password=(hidden)&x=y", "amqp://user:(hidden)@c")
                .contains("password=(hidden)")
                .doesNotContain("secret", "cret");
    }

    @Test
    void nothingIsPublishedWithoutABindingAndNothingFailsWhenTooManyWait() {
        InMemoryDefinitions definitions = new InMemoryDefinitions();
        List<Message> published = new ArrayList<>();
        List<Runnable> waiting = new ArrayList<>();
        BrokerEvents events = new BrokerEvents(definitions, new SystemClock(), published::add);
        DefinitionEvents changes = new DefinitionEvents(events, task -> {
            if (!waiting.isEmpty()) {
                throw new RejectedExecutionException();
            }
            waiting.add(task);
        });
        VhostName main = PredeclaredExchanges.EVENTS.vhost();
        DefinitionChange.AppliedChange applied =
                new DefinitionChange.PutVhost(new VhostDefinition(V, "", List.of())).applyTo(DefinitionsImage.EMPTY);
        AuthoredChange change = new AuthoredChange("ann", applied.delta(), DefinitionsImage.EMPTY, applied.image());
        definitions.agree(new DefinitionChange.PutVhost(new VhostDefinition(main, "", List.of())));
        changes.onChanged(change);
        assertThat(waiting).as("nothing is bound").isEmpty();

        definitions.agree(new DefinitionChange.Bind(new BindingDefinition(
                PredeclaredExchanges.EVENTS, new Destination(Kind.EXCHANGE, "amq.fanout"), "#", Map.of())));
        changes.onChanged(change);
        changes.onChanged(change);
        waiting.forEach(Runnable::run);
        assertThat(published).hasSize(8);
        MessageProperties properties = MessageProperties.of(published.get(0));
        assertThat(published.get(0).routingKey()).isEqualTo("vhost.created");
        assertThat(properties.deliveryMode()).isEqualTo(2);
        assertThat(properties.headers())
                .containsEntry("name", "v")
                .containsEntry("user_who_performed_action", "ann")
                .hasEntrySatisfying(
                        "timestamp_in_ms",
                        millis -> assertThat((Long) millis / 1000).isEqualTo(properties.timestamp()));
    }
}
