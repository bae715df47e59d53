package io.leveret.node.mqtt;

import io.leveret.node.broker.auth.AccessRefusedException;
import io.leveret.node.broker.auth.AuthorizationPendingException;
import io.netty.handler.codec.mqtt.MqttMessageType;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates consecutive SUBSCRIBE and UNSUBSCRIBE packets, each as if the earlier ones had taken effect, without
 * changing the session. A packet that closes the connection forms a batch of its own, so that the earlier ones are
 * acknowledged and the later ones have no effect.
 *
 * <p>Owned by the connection's event loop. Accepts no further packet once it has {@link #MAX_FILTERS}.
 */
final class SubscriptionBatch {
    static final int MAX_FILTERS = 1_024;

    /** Limits how long the first ack waits for a backend to check the later packets. */
    static final int MAX_BACKEND_WAITS = 32;

    /** How often a batch sends the retained messages of one filter. Each time takes memory until they are sent. */
    static final int MAX_RETAINED_REPEATS = 8;

    private static final int NO_SUBSCRIPTION_EXISTED = 0x11;

    /** The maximum size of an ack without its codes. */
    private static final int ACK_HEADER_BYTES = 8;

    private final SessionContext session;
    private final SubscriptionTable table;
    private final SessionQueues queues;
    private final BiConsumer<String, MqttException> onRefused;
    private final List<Request> accepted = new ArrayList<>();

    /** Overrides the table with the results of the evaluated filters. */
    private final Map<String, Boolean> isSubscribed = new HashMap<>();

    private @Nullable Request current;
    private int subscriptionCount;
    private int filterCount;
    private int backendWaits;

    private static final class Request {
        private final Packet packet;
        private final int[] codes;
        private final List<SubscriptionChange> changes = new ArrayList<>(1);
        private int evaluatedCount;
        private @Nullable MqttException denial;

        Request(Packet packet) {
            this.packet = packet;
            codes = new int[filters(packet).size()];
        }
    }

    /** @param onRefused receives each filter that is invalid or exceeds the limit of subscriptions */
    SubscriptionBatch(
            SessionContext session,
            SubscriptionTable table,
            SessionQueues queues,
            BiConsumer<String, MqttException> onRefused) {
        this.session = session;
        this.table = table;
        this.queues = queues;
        this.onRefused = onRefused;
        subscriptionCount = table.size();
    }

    static boolean isBatchable(Packet packet) {
        return packet.type() == MqttMessageType.SUBSCRIBE || packet.type() == MqttMessageType.UNSUBSCRIBE;
    }

    private static List<?> filters(Packet packet) {
        return packet.head() instanceof MqttSubscribeMessage subscribe
                ? subscribe.payload().topicSubscriptions()
                : ((MqttUnsubscribeMessage) packet.head()).payload().topics();
    }

    /**
     * Accepts the first packet, and as many of the next as possible.
     *
     * @param endsBatch whether later packets must wait until a granted subscription has taken effect
     * @return null if the batch is complete, or else a permission check after which the call must be repeated
     * @throws MqttException if the first packet closes the connection without an ack
     */
    @Nullable
    CompletionStage<Void> fill(List<Packet> packets, Predicate<TopicSubscription> endsBatch) {
        try {
            boolean hasCapacity = true;
            while (hasCapacity && accepted.size() < packets.size()) {
                Request request = current == null ? new Request(packets.get(accepted.size())) : current;
                current = request;
                evaluate(request);
                current = null;
                hasCapacity = tryAccept(request)
                        && request.changes.stream()
                                .noneMatch(change -> !change.isRemoval() && endsBatch.test(change.subscription()));
            }
        } catch (AuthorizationPendingException pending) {
            backendWaits++;
            return pending.completion();
        } catch (MqttException e) {
            if (accepted.isEmpty()) {
                throw e;
            }
        }
        return null;
    }

    /** Accepts a request unless it needs a batch of its own, and returns whether another one may follow. */
    private boolean tryAccept(Request request) {
        boolean mayClose = request.denial != null
                || ACK_HEADER_BYTES + request.codes.length > session.options().maxPacketBytes();
        if (!mayClose || accepted.isEmpty()) {
            accepted.add(request);
            filterCount += request.codes.length;
        }
        return !mayClose && filterCount < MAX_FILTERS && backendWaits < MAX_BACKEND_WAITS;
    }

    private void evaluate(Request request) {
        boolean isSubscribe = request.packet.type() == MqttMessageType.SUBSCRIBE;
        MqttException.check(
                request.codes.length > 0,
                Reason.PROTOCOL_ERROR,
                isSubscribe ? "a SUBSCRIBE needs a filter" : "an UNSUBSCRIBE needs a filter");
        List<?> filters = filters(request.packet);
        while (request.evaluatedCount < filters.size()) {
            Object filter = filters.get(request.evaluatedCount);
            request.codes[request.evaluatedCount] = isSubscribe
                    ? subscribe(request, (MqttTopicSubscription) filter)
                    : unsubscribe(request, (String) filter);
            request.evaluatedCount++;
        }
    }

    private int subscribe(Request request, MqttTopicSubscription requested) {
        try {
            return grant(request, requested);
        } catch (MqttException | AccessRefusedException e) {
            MqttException error = MqttException.of(e);
            switch (error.reason()) {
                case NOT_AUTHORIZED -> request.denial = error;
                case INVALID_FILTER, QUOTA_EXCEEDED -> onRefused.accept(requested.topicFilter(), error);
                default -> throw error;
            }
            return error.reason().code;
        }
    }

    private int grant(Request request, MqttTopicSubscription requested) {
        TopicSubscription subscription = toSubscription((MqttSubscribeMessage) request.packet.head(), requested);
        boolean isNew = !isSubscribed(subscription);
        MqttException.check(
                !isNew || subscriptionCount < session.config().maxSubscriptions(),
                Reason.QUOTA_EXCEEDED,
                "the session has reached LEVERET_MQTT_MAX_SUBSCRIPTIONS");
        queues.checkSubscribe(subscription);
        isSubscribed.put(subscription.key(), true);
        subscriptionCount += isNew ? 1 : 0;
        boolean wantsRetained = switch (requested.option().retainHandling()) {
            case SEND_AT_SUBSCRIBE -> true;
            case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> isNew;
            case DONT_SEND_AT_SUBSCRIBE -> false;
        };
        boolean isRetainedDue = wantsRetained && !subscription.isShared();
        request.changes.add(new SubscriptionChange(subscription, false, isRetainedDue, true));
        return subscription.qos();
    }

    private TopicSubscription toSubscription(MqttSubscribeMessage packet, MqttTopicSubscription requested) {
        MqttSubscriptionOption option = requested.option();
        TopicSubscription filter = TopicSubscription.parse(requested.topicFilter(), session.config());
        MqttException.check(
                !filter.isShared() || !option.isNoLocal(),
                Reason.PROTOCOL_ERROR,
                "a shared subscription must not be no-local");
        return filter.withOptions(
                session.options(),
                Math.min(
                        option.qos().value(),
                        filter.isShared() ? 1 : session.options().maxQos()),
                option.isNoLocal(),
                option.isRetainAsPublished(),
                (int) Packet.number(
                        packet.idAndPropertiesVariableHeader().properties(),
                        MqttProperties.SUBSCRIPTION_IDENTIFIER,
                        0));
    }

    /** Needs no permission, so that a client can drop a subscription that it may no longer read. */
    private int unsubscribe(Request request, String text) {
        try {
            TopicSubscription filter = TopicSubscription.parse(text, session.config());
            // After a change of the topic mapping, a session is also a member of its old shared subscription.
            TopicSubscription old = filter.isShared() ? table.get(filter.oppositeKey(session.config())) : null;
            boolean hadOld = old != null && Objects.equals(old.filter(), filter.filter()) && remove(request, old);
            return remove(request, filter) || hadOld ? 0 : NO_SUBSCRIPTION_EXISTED;
        } catch (MqttException e) {
            onRefused.accept(text, e);
            return e.reason().code;
        }
    }

    /** Returns whether the subscription existed. */
    private boolean remove(Request request, TopicSubscription filter) {
        boolean exists = isSubscribed(filter);
        if (exists) {
            isSubscribed.put(filter.key(), false);
            subscriptionCount--;
            request.changes.add(new SubscriptionChange(filter, true, false, true));
        }
        return exists;
    }

    private boolean isSubscribed(TopicSubscription filter) {
        return isSubscribed.getOrDefault(filter.key(), table.get(filter.key()) != null);
    }

    /** Returns the number of accepted packets. */
    int size() {
        return accepted.size();
    }

    /**
     * Returns the changes of the accepted packets, in order. A removal cancels the filter's retained messages, as do
     * {@link #MAX_RETAINED_REPEATS} later requests for them.
     */
    List<SubscriptionChange> changes() {
        List<SubscriptionChange> changes = new ArrayList<>(filterCount);
        accepted.forEach(request -> changes.addAll(request.changes));
        Map<String, Integer> repeatsLeft = new HashMap<>();
        for (int i = changes.size() - 1; i >= 0; i--) {
            SubscriptionChange change = changes.get(i);
            String key = change.subscription().key();
            boolean isFinal = !repeatsLeft.containsKey(key);
            int repeats = change.isRemoval() ? 0 : repeatsLeft.getOrDefault(key, MAX_RETAINED_REPEATS);
            boolean isRetainedDue = change.isRetainedDue() && repeats > 0;
            repeatsLeft.put(key, isRetainedDue ? repeats - 1 : repeats);
            changes.set(i, new SubscriptionChange(change.subscription(), change.isRemoval(), isRetainedDue, isFinal));
        }
        return Collections.unmodifiableList(changes);
    }

    /** Sends the acks. Afterwards it throws {@link MqttException} if a permission was missing, as RabbitMQ does. */
    void acknowledge(PacketOutput out) {
        for (Request request : accepted) {
            boolean isSubscribe = request.packet.type() == MqttMessageType.SUBSCRIBE;
            out.sendFilterAck(
                    isSubscribe ? MqttMessageType.SUBACK : MqttMessageType.UNSUBACK,
                    request.packet.id(),
                    request.codes);
            if (request.denial != null) {
                throw request.denial;
            }
        }
    }
}
