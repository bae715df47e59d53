package io.leveret.node.mqtt;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.clients.ClientLogin;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Resumes a session's subscriptions, and handles SUBSCRIBE and UNSUBSCRIBE. Each method adds steps to the channel. Used on the connection's event loop. */
final class SubscriptionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionHandler.class);
    private static final int NO_SUBSCRIPTION_EXISTED = 0x11;

    private final SessionContext session;
    private final SessionQueues queues;
    private final SubscriptionTable table;
    private final DeliveryManager deliveries;
    private final PacketOutput out;
    /** Whether the connection consumes the session's queue, indexed by its QoS. */
    private final boolean[] isConsumed = new boolean[2];

    private boolean hasLoggedRefusal;

    SubscriptionHandler(
            SessionContext session,
            SessionQueues queues,
            SubscriptionTable table,
            DeliveryManager deliveries,
            PacketOutput out) {
        this.session = session;
        this.queues = queues;
        this.table = table;
        this.deliveries = deliveries;
        this.out = out;
    }

    /** Checks that the user may replace or resume the client id's session, which another user may have created. */
    void checkSessionAccess(DefinitionsImage image) {
        queues.checkExisting(image);
        if (!session.options().isCleanStart()) {
            runForEach(queues.storedSubscriptions(image), queues::checkSubscribe);
        }
    }

    /** Consumes the stored queues, and returns whether there are any. */
    boolean resume(DefinitionsImage image) {
        List<Runnable> steps = new ArrayList<>();
        if (queues.isStored(image, 1)) {
            steps.add(() -> consume(1));
        } else if (!queues.isStored(image, 0)) {
            return false;
        }
        steps.addAll(restore(queues.storedSubscriptions(image)));
        if (session.options().isPersistent()) {
            steps.add(() -> setExpiry(session.options().expirySeconds()));
        }
        if (queues.isStored(image, 0)) {
            steps.add(() -> consume(0));
        }
        session.runFirst(steps);
        return true;
    }

    /** Adds stored subscriptions to the table, and returns the steps that join the shared ones. */
    private List<Runnable> restore(List<TopicSubscription> stored) {
        List<Runnable> steps = new ArrayList<>();
        for (TopicSubscription subscription : stored) {
            table.put(subscription);
            if (subscription.isShared()) {
                steps.add(() -> queues.restoreShared(subscription));
                steps.add(() -> deliveries.consumeShared(subscription));
            }
        }
        return steps;
    }

    private void consume(int qos) {
        isConsumed[qos] = true;
        deliveries.consumeOwn(qos);
    }

    /** Consumes a queue for the first time. If it was imported after CONNECT, its subscriptions are checked first. */
    private void checkAndConsume(int qos) {
        session.withDefinitions(image -> {
            List<TopicSubscription> imported = queues.storedSubscriptions(image).stream()
                    .filter(subscription -> subscription.qos() == qos && table.get(subscription.key()) == null)
                    .toList();
            session.runFirst(List.of(
                    () -> runForEach(imported, queues::checkSubscribe),
                    () -> session.runFirst(restore(imported)),
                    () -> consume(qos)));
        });
    }

    /** Changes the expiry of the stored session, or deletes it for an expiry of 0. */
    void setExpiry(long seconds) {
        session.withDefinitions(image -> {
            List<TopicSubscription> stored = queues.storedSubscriptions(image);
            Runnable change = seconds == 0 ? () -> queues.deleteStored(image) : () -> queues.setExpiry(seconds);
            session.runFirst(List.of(change, () -> runForShared(stored, queues::updateSharedExpiry)));
        });
    }

    void subscribe(MqttSubscribeMessage packet) {
        MqttException.check(
                !packet.payload().topicSubscriptions().isEmpty(), Reason.PROTOCOL_ERROR, "a SUBSCRIBE needs a filter");
        new SubscribeRequest(packet).start();
    }

    private final class SubscribeRequest {
        private final MqttSubscribeMessage packet;
        private final int[] codes;
        private final Map<String, TopicSubscription> granted = new LinkedHashMap<>();
        private final RetainedSender.Batch retained = deliveries.retained().newBatch();
        private @Nullable MqttException denial;

        SubscribeRequest(MqttSubscribeMessage packet) {
            this.packet = packet;
            codes = new int[packet.payload().topicSubscriptions().size()];
        }

        void start() {
            deliveries.setPaused(true);
            Collection<TopicSubscription> subscriptions = granted.values();
            session.runFirst(List.of(
                    () -> runForEach(IntStream.range(0, codes.length).boxed().toList(), this::evaluate),
                    queues::deleteStale,
                    this::discardImported,
                    retained::beforeBinding,
                    // Bind before unbinding, so that a changed subscription misses nothing.
                    () -> queues.bind(subscriptions),
                    () -> runForEach(newQosLevels(), SubscriptionHandler.this::checkAndConsume),
                    () -> runForShared(subscriptions, deliveries::consumeShared),
                    () -> queues.unbind(granted.keySet(), subscriptions),
                    () -> runForShared(subscriptions, queues::updateSharedExpiry),
                    retained::afterBinding,
                    this::acknowledge));
        }

        /** Returns the QoS of each queue that this request is the first to use. */
        private List<Integer> newQosLevels() {
            return granted.values().stream()
                    .filter(queues::usesOwnQueue)
                    .map(subscription -> Math.min(1, subscription.qos()))
                    .filter(qos -> !isConsumed[qos])
                    .distinct()
                    .toList();
        }

        /** Repeats a clean start's deletion, because a migration may have copied the old session again. */
        private void discardImported() {
            if (session.options().isCleanStart()) {
                session.withDefinitions(image -> queues.deleteStored(image, newQosLevels()));
            }
        }

        private void evaluate(int index) {
            MqttTopicSubscription requested =
                    packet.payload().topicSubscriptions().get(index);
            try {
                codes[index] = grant(requested);
            } catch (MqttException | AccessRefusedException e) {
                MqttException error = MqttException.of(e);
                switch (error.reason()) {
                    case NOT_AUTHORIZED -> denial = error;
                    case INVALID_FILTER, QUOTA_EXCEEDED -> logRefusal(requested.topicFilter(), error);
                    default -> throw error;
                }
                codes[index] = error.reason().code;
            }
        }

        private int grant(MqttTopicSubscription requested) {
            MqttSubscriptionOption option = requested.option();
            TopicSubscription filter = TopicSubscription.parse(requested.topicFilter(), session.config());
            MqttException.check(
                    !filter.isShared() || !option.isNoLocal(),
                    Reason.PROTOCOL_ERROR,
                    "a shared subscription must not be no-local");
            TopicSubscription subscription = new TopicSubscription(
                    filter.filterKey(),
                    filter.group(),
                    Math.min(
                            option.qos().value(),
                            filter.isShared() ? 1 : session.options().maxQos()),
                    option.isNoLocal(),
                    option.isRetainAsPublished(),
                    (int) Packet.number(
                            packet.idAndPropertiesVariableHeader().properties(),
                            MqttProperties.SUBSCRIPTION_IDENTIFIER,
                            0));
            TopicSubscription previous = table.get(subscription.key());
            boolean isNew = previous == null;
            MqttException.check(
                    !isNew || table.size() < session.config().maxSubscriptions(),
                    Reason.QUOTA_EXCEEDED,
                    "the session has reached LEVERET_MQTT_MAX_SUBSCRIPTIONS");
            queues.checkSubscribe(subscription);
            table.put(subscription);
            granted.put(subscription.key(), subscription);
            boolean wantsRetained = switch (option.retainHandling()) {
                case SEND_AT_SUBSCRIBE -> true;
                case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> isNew;
                case DONT_SEND_AT_SUBSCRIBE -> false;
            };
            if (wantsRetained && !subscription.isShared()) {
                retained.add(subscription, previous);
            }
            return subscription.qos();
        }

        private void acknowledge() {
            out.sendFilterAck(MqttMessageType.SUBACK, packet.variableHeader().messageId(), codes);
            if (denial != null) {
                throw denial; // as in RabbitMQ
            }
            deliveries.setPaused(false);
        }
    }

    /** Needs no permission, so that a client can drop a subscription that it may no longer read. */
    void unsubscribe(MqttUnsubscribeMessage packet) {
        List<String> filters = packet.payload().topics();
        MqttException.check(!filters.isEmpty(), Reason.PROTOCOL_ERROR, "an UNSUBSCRIBE needs a filter");
        int[] codes = new int[filters.size()];
        Map<String, TopicSubscription> removed = new HashMap<>();
        for (int i = 0; i < codes.length; i++) {
            try {
                TopicSubscription filter = TopicSubscription.parse(filters.get(i), session.config());
                boolean existed = table.get(filter.key()) != null && removed.put(filter.key(), filter) == null;
                codes[i] = existed ? 0 : NO_SUBSCRIPTION_EXISTED;
            } catch (MqttException e) {
                logRefusal(filters.get(i), e);
                codes[i] = e.reason().code;
            }
        }
        session.runFirst(List.of(
                () -> queues.unbind(removed.keySet(), List.of()),
                () -> runForEach(removed.values(), subscription -> {
                    deliveries.onUnsubscribed(subscription);
                    table.remove(subscription.key());
                }),
                () -> runForShared(removed.values(), queues::updateSharedExpiry),
                () -> out.sendFilterAck(
                        MqttMessageType.UNSUBACK, packet.variableHeader().messageId(), codes)));
    }

    private void logRefusal(String filter, MqttException error) {
        if (!hasLoggedRefusal) {
            hasLoggedRefusal = true;
            LOG.warn(
                    "MQTT connection {} was refused the filter '{}': {}; further ones are not logged",
                    session.connection().name(),
                    ClientLogin.sanitizeForLog(filter),
                    error.getMessage());
        }
    }

    private void runForShared(Collection<TopicSubscription> subscriptions, Consumer<TopicSubscription> step) {
        runForEach(subscriptions.stream().filter(TopicSubscription::isShared).toList(), step);
    }

    private <T> void runForEach(Collection<T> items, Consumer<T> step) {
        session.runFirst(
                items.stream().<Runnable>map(item -> () -> step.accept(item)).toList());
    }
}
