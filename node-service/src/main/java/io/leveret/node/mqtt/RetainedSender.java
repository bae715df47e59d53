package io.leveret.node.mqtt;

import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.mqtt.RetainedPage;
import io.leveret.node.broker.mqtt.RetainedReader.Range;
import io.leveret.node.runtime.Cancellable;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends each subscription the retained messages of one instant, after the queued messages up to that instant and before
 * the later ones. Instants are fixed one at a time, and their {@link RetainedTransfer}s run in that order. If one is
 * lost, its remaining keys get a new instant, as do those that a previous connection has left. See
 * docs/internals/mqtt.md. Used on the connection's event loop. The number of subscriptions limits the transfers.
 */
final class RetainedSender {
    private static final int MAX_IN_FLIGHT = 1_024;
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** How long a transfer may keep its overrides, whose memory all connections share. */
    private static final int MAX_OVERRIDE_TICKS = 120;

    private final SessionContext session;
    private final SubscriptionTable subscriptions;
    private final PublishWriter writer;
    private final Host host;
    /** The highest id that each of the session's queues has delivered, indexed by its QoS. */
    private final MessageId[] delivered = {MessageId.ZERO, MessageId.ZERO};

    private final ArrayDeque<RetainedTransfer> transfers = new ArrayDeque<>(0);
    /** Null while there are no transfers, because most devices are idle. */
    private @Nullable RetainedCursors cursors;
    /** The transfer whose instant is being fixed. */
    private @Nullable RetainedTransfer opening;
    /** Non-null while {@link #opening} belongs to no batch. */
    private @Nullable CompletableFuture<Void> renewal;

    /** The batch whose bindings may exist, but whose cursors are not stored yet. */
    private @Nullable Batch binding;

    private @Nullable Cancellable timer;
    private int overrideTicks;
    private boolean isRestored;
    private boolean hasEndedCursors;
    private boolean isClosed;

    /** What the sender needs from the connection's consumers. */
    interface Host {
        boolean isConsuming(int qos);

        /** Returns how many more QoS 1 or QoS 2 messages may be written. */
        int freeSlots();

        /** Updates the holds, and then calls {@link RetainedSender#advance} unless deliveries are paused. */
        void advance();
    }

    /**
     * Subscriptions that are bound together. Live messages must be paused from its creation until the SUBACKs. It may
     * be abandoned before {@link #afterBinding}.
     */
    final class Batch {
        private final List<RetainedCursor> added = new ArrayList<>();
        private @Nullable RetainedTransfer transfer;

        /** Adds a subscription that is due its retained messages. */
        void add(TopicSubscription subscription) {
            added.add(new RetainedCursor(subscription, Range.START));
        }

        /** The step before the bindings. May suspend the channel. */
        void beforeBinding() {
            if (renewal != null && !added.isEmpty()) {
                session.await(renewal, ignored -> beforeBinding());
            } else if (!added.isEmpty()) {
                session.withDefinitions(this::start);
            }
        }

        private void start(DefinitionsImage image) {
            binding = this;
            transfer = new RetainedTransfer(session, added, new SessionBindings(session, image));
            session.await(transfer.start(qos -> exists(image, qos)), ignored -> {});
        }

        private boolean exists(DefinitionsImage image, int qos) {
            return image.queue(session.connection().queueName(session.options().queue(qos))) != null;
        }

        /** The last step before the SUBACKs. May suspend the channel. */
        void afterBinding() {
            RetainedTransfer started = transfer;
            if (started != null && !isClosed) {
                opening = started;
                session.await(fixInstant(started), ignored -> session.await(register(started), stored -> {}));
            }
        }

        private CompletionStage<?> register(RetainedTransfer fixed) {
            binding = null;
            fixed.cursors().removeIf(RetainedCursor::isExhausted);
            CompletionStage<?> stored = CompletableFuture.completedFuture(null);
            if (!isClosed && (cursors != null || !fixed.cursors().isEmpty())) {
                stored = store(List.copyOf(fixed.cursors()));
                hasEndedCursors = true;
            }
            enqueue(fixed);
            return stored;
        }

        private CompletionStage<?> store(List<RetainedCursor> unfinished) {
            List<String> keys =
                    added.stream().map(cursor -> cursor.subscription().key()).toList();
            return cursors().replace(keys, unfinished);
        }
    }

    RetainedSender(SessionContext session, SubscriptionTable subscriptions, PublishWriter writer, Host host) {
        this.session = session;
        this.subscriptions = subscriptions;
        this.writer = writer;
        this.host = host;
    }

    Batch newBatch() {
        binding = null;
        return new Batch();
    }

    private RetainedCursors cursors() {
        if (cursors == null) {
            cursors = new RetainedCursors(session.ownership().state());
        }
        return cursors;
    }

    /** Reads ahead only for the first transfer, which bounds the memory of a client that does not acknowledge. */
    private CompletionStage<Void> fixInstant(RetainedTransfer transfer) {
        for (RetainedCursor cursor : transfer.cursors()) {
            TopicSubscription current = subscriptions.get(cursor.subscription().key());
            cursor.setQueueQos(Math.min(1, current == null ? 0 : current.qos()));
        }
        int maxCount = transfers.isEmpty() ? Math.max(0, capacity(transfer.leading())) : 0;
        return transfer.fixInstant(maxCount, host::isConsuming);
    }

    private void enqueue(RetainedTransfer transfer) {
        opening = null;
        if (isClosed || transfer.cursors().isEmpty()) {
            transfer.close();
        } else {
            transfers.add(transfer);
        }
    }

    /** Takes a new instant for the keys that the cursors have not sent. */
    private void renew(List<RetainedCursor> unfinished) {
        unfinished.forEach(RetainedCursor::rewind);
        RetainedTransfer transfer = new RetainedTransfer(session, unfinished, null);
        CompletableFuture<Void> done = new CompletableFuture<>();
        opening = transfer;
        renewal = done;
        transfer.start(host::isConsuming)
                .thenCompose(ignored -> fixInstant(transfer))
                .whenCompleteAsync(
                        (ignored, error) -> {
                            renewal = null;
                            hasEndedCursors = true;
                            enqueue(transfer);
                            onCompleted(error);
                            done.complete(null);
                        },
                        session.connection().executor());
    }

    private void onCompleted(@Nullable Throwable error) {
        if (error == null) {
            host.advance();
        } else if (session.isOpen()) {
            session.fail(MqttException.of(error));
        }
    }

    void onUnsubscribed(TopicSubscription subscription) {
        if (cursors != null) {
            cursors.replace(List.of(subscription.key()), List.of());
            hasEndedCursors = true;
        }
    }

    /** Called before each delivery of the session's queue for a QoS. Returns {@link #isHolding}. */
    boolean onDeliveryDue(int qos, @Nullable MessageId id) {
        RetainedTransfer transfer = transfers.peek();
        if (transfer != null && !transfer.isHolding(qos)) {
            transfer.onDeliveryDue(qos, id);
            if (transfer.isHolding(qos)) {
                advanceLater();
            }
        }
        return isHolding(qos);
    }

    /** Whether the next message of the session's queue for a QoS must wait for retained messages. */
    boolean isHolding(int qos) {
        return opening != null || (!transfers.isEmpty() && transfers.element().isHolding(qos));
    }

    /** Whether retained messages are being sent, which shared subscriptions must not starve of slots. */
    boolean isSending() {
        return !transfers.isEmpty() && transfers.element().isDue(delivered);
    }

    /**
     * Called with each delivery of the session's queue for a QoS. Returns true if it must not be sent, because it
     * precedes the instant at which its subscriptions begin.
     */
    boolean absorb(int qos, @Nullable MessageId id, Message message) {
        if (id == null) {
            return false;
        }
        RetainedTransfer transfer = transfers.peek();
        boolean wasDue = transfer == null || transfer.isDue(delivered);
        boolean isFirstDelivery = id.compareTo(delivered[qos]) > 0;
        delivered[qos] = isFirstDelivery ? id : delivered[qos];
        if (transfer == null) {
            return false;
        }
        boolean isInWindow = !transfer.isLost() && transfer.isInWindow(qos, id);
        if (isInWindow && isFirstDelivery && MessageMapper.isRetained(message)) {
            override(transfer, qos, message);
        }
        if ((isInWindow && transfer.isLost()) || (!wasDue && transfer.isDue(delivered))) {
            advanceLater();
        }
        return isInWindow
                && !transfer.isLost()
                && transfer.isForNewSubscriptions(message)
                && isOnlyForCursors(qos, message.routingKey());
    }

    private void override(RetainedTransfer transfer, int qos, Message message) {
        for (int queueQos = 0; queueQos <= 1; queueQos++) { // a subscription may have changed its QoS since
            for (TopicSubscription match : subscriptions.matchAll(message.routingKey(), queueQos)) {
                for (RetainedCursor cursor : cursors().of(match.key())) {
                    if (cursor.queueQos() == qos
                            && transfer.cursors().contains(cursor)
                            && transfer.tryReserve(cursor.growthFor(message))) {
                        cursor.override(message);
                    }
                }
            }
        }
    }

    /** Whether each match is still due the topic's retained message. Other subscriptions begin when bound. */
    private boolean isOnlyForCursors(int qos, String routingKey) {
        List<TopicSubscription> matches = subscriptions.matchAll(routingKey, qos);
        return !matches.isEmpty()
                && matches.stream()
                        .allMatch(match -> match.hides(routingKey)
                                || cursors().of(match.key()).stream().anyMatch(cursor -> cursor.isBefore(routingKey)));
    }

    private void advanceLater() {
        session.connection().executor().execute(host::advance);
    }

    /** Sends whatever the socket and the receive maximum allow. The holds must be up to date. */
    void advance() {
        if (!isRestored) {
            restore();
        }
        if (isClosed || opening != null || cursors == null) {
            return;
        }
        RetainedTransfer first = transfers.peek();
        if (first != null && !first.isLost() && first.isDue(delivered)) {
            send(first);
        }
        if (hasEndedCursors) {
            hasEndedCursors = false;
            transfers.forEach(transfer -> transfer.cursors().removeIf(RetainedCursor::isEnded));
            transfers.stream().filter(transfer -> transfer.cursors().isEmpty()).forEach(RetainedTransfer::close);
            transfers.removeIf(
                    transfer -> transfer != first && transfer.cursors().isEmpty());
        }
        if (first != null && (first.isLost() || first.cursors().isEmpty())) {
            transfers.remove().close();
            overrideTicks = 0;
            if (!first.cursors().isEmpty()) {
                renew(List.copyOf(first.cursors()));
            }
            advanceLater();
        } else if (first != null && timer == null) {
            timer = session.connection().executor().schedule(this::tick, TICK_NANOS);
        }
        if (transfers.isEmpty() && opening == null) {
            cursors = null;
        }
    }

    private void restore() {
        isRestored = true;
        Map<String, byte[]> stored =
                RetainedCursors.takeStored(session.ownership().state());
        List<RetainedCursor> restored = stored.isEmpty() ? List.of() : cursors().restore(stored, subscriptions);
        if (!restored.isEmpty()) {
            renew(restored);
        }
    }

    private void send(RetainedTransfer transfer) {
        if (transfer.isReading()) {
            return;
        }
        List<RetainedCursor> leading = transfer.leading();
        for (RetainedCursor cursor : leading) {
            write(cursor);
            if (cursor.isEnded()) {
                transfer.cursors().remove(cursor);
            }
        }
        List<RetainedCursor> readers =
                leading.stream().filter(RetainedCursor::needsPage).toList();
        if (readers.isEmpty()) {
            if (leading.stream().allMatch(RetainedCursor::isEnded) && !leading.isEmpty()) {
                advanceLater();
            }
        } else if (capacity(readers) > 0
                && leading.stream().noneMatch(RetainedCursor::hasNext)
                && !writer.isBlocked(1)
                && session.connection().sendBuffer().isWritable()) {
            transfer.read(readers, capacity(readers)).whenComplete((ignored, error) -> onCompleted(error));
        }
    }

    private void write(RetainedCursor cursor) {
        boolean hasProgressed = false;
        while (cursor.hasNext() && session.isOpen() && (!cursor.needsSlots() || freeSlots() > 0)) {
            RetainedPage.Entry entry = cursor.next();
            Long expiresAtMillis = entry.expiresAtMillis();
            if (entry.bodyBytes() > 0
                    && (expiresAtMillis == null
                            || expiresAtMillis > session.connection().clock().currentTimeMillis())) {
                writer.writeRetained(entry, cursor.subscription());
            }
            hasProgressed = true;
        }
        if (!cursor.isEnded() && (hasProgressed || cursor.isExhausted())) {
            cursors().onSent(cursor);
        }
    }

    /** Returns how many messages can be written for these cursors now. */
    private int capacity(List<RetainedCursor> readers) {
        return readers.stream().anyMatch(RetainedCursor::needsSlots) ? freeSlots() : MAX_IN_FLIGHT;
    }

    private int freeSlots() {
        return Math.min(host.freeSlots(), MAX_IN_FLIGHT - writer.inFlightCount());
    }

    /** Runs while a transfer waits. A failed check is repeated, and the consumer notices if its queue is gone. */
    private void tick() {
        RetainedTransfer first = transfers.peek();
        if (first == null) {
            timer = null;
            return;
        } else if (first.hasOverrides() && ++overrideTicks > MAX_OVERRIDE_TICKS) {
            first.abandon();
        }
        first.checkBacklog(delivered).whenComplete((ignored, error) -> {
            timer = null;
            host.advance();
        });
    }

    void close() {
        isClosed = true;
        if (binding != null) {
            // The next connection drops the cursors of subscriptions that were not bound.
            binding.store(binding.added);
            binding = null;
        }
        transfers.forEach(RetainedTransfer::close);
        transfers.clear();
        if (opening != null) {
            opening.close();
        }
        if (timer != null) {
            timer.cancel();
        }
    }
}
