package io.leveret.node.mqtt;

import io.leveret.model.ShortString;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.clients.ChannelStatistics;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.ConnectionRegistry;
import io.leveret.node.clients.PublisherBlocker;
import io.leveret.node.clients.channel.ChannelCommands;
import io.leveret.node.clients.channel.OpenChannel;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttMessageType;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT connection's only channel. It opens the session, and then processes packets in order. Only pings and the
 * acknowledgements of deliveries overtake a waiting packet. Used on the connection's event loop.
 *
 * <pre>
 * ACQUIRING ─owns the client id─► STARTING ─CONNACK─► CONNECTED
 *     └──────────────────────────────┴────────────────────┴─close─► CLOSING ─publishes have results─► CLOSED
 * </pre>
 */
final class MqttChannel implements SessionContext, ChannelCommands.Runner {
    private final ConnectionContext context;
    private final MqttServices services;
    private final ConnectOptions options;
    private final PacketOutput out;
    private final Host host;
    private final ChannelCommands commands;
    private final OpenChannel channel;
    private final PublishHandler publishes;
    private final DeliveryManager deliveries;
    private final SessionQueues queues;
    private final SubscriptionHandler subscriptions;
    private final SessionManager session;
    private State state = State.ACQUIRING;
    private long lastUsedMillis;

    private enum State {
        /** Checks the permissions, and waits for the client id. */
        ACQUIRING,
        /** Resumes or replaces the session. The client can still be refused. */
        STARTING,
        CONNECTED,
        /** Waits for the results of its publishes, and for changes of its queues. */
        CLOSING,
        /** Has released the client id. */
        CLOSED
    }

    /** The operations that the channel needs from its connection. */
    interface Host {
        /** Whether the connection has closed, and its exclusive queues are being deleted. Thread-safe. */
        boolean isClosed();

        PublisherBlocker publisherBlocker();

        /** Sends the CONNACK. */
        void onSessionOpened(boolean isSessionPresent);

        /** Called when a DISCONNECT and all earlier packets have been processed. */
        void onDisconnectPacket();

        void close(MqttException error);
    }

    MqttChannel(
            ConnectionContext context,
            ConnectionRegistry registry,
            MqttServices services,
            ConnectOptions options,
            PacketOutput out,
            Host host) {
        this.context = context;
        this.services = services;
        this.options = options;
        this.out = out;
        this.host = host;
        commands = new ChannelCommands(context, this, MqttException.class);
        channel = new OpenChannel(this, context, registry, host::isClosed);
        SubscriptionTable table = new SubscriptionTable();
        publishes = new PublishHandler(this, channel.publisher(), host.publisherBlocker(), table, out);
        deliveries = new DeliveryManager(this, channel.consumers(), table, out, services.settleTimeoutMillis());
        queues = new SessionQueues(this);
        subscriptions = new SubscriptionHandler(this, queues, table, deliveries, out);
        session = new SessionManager(this, queues, subscriptions);
    }

    void open(MqttConnectMessage connect) {
        // The first check protects the current owner from eviction, and the second covers its last changes.
        Runnable checkAccess = () -> withDefinitions(subscriptions::checkSessionAccess);
        runFirst(List.of(
                () -> channel.awaitAdmission(() -> {}),
                checkAccess,
                () -> session.acquire(services.sessions(), connect),
                () -> state = State.STARTING,
                queues::remapFilters,
                checkAccess,
                queues::deleteStale,
                session::start,
                this::accept));
        commands.drain();
    }

    private void accept() {
        host.onSessionOpened(session.isPresent());
        if (state == State.STARTING) {
            state = State.CONNECTED;
            session.accept();
            deliveries.setPaused(false);
        }
    }

    void offer(Packet packet) {
        boolean mayOvertake = switch (packet.type()) {
            case PUBACK, PUBREC, PUBCOMP, PINGREQ -> isConnected() && isOpen();
            default -> false;
        };
        if (mayOvertake) {
            handle(packet);
        } else if (isOpen()) {
            if (packet.type() == MqttMessageType.DISCONNECT) {
                session.onDisconnectReceived(packet);
            }
            commands.offer(packet, packet.memoryBytes());
        }
    }

    /** Runs the task after the packets received so far, unless one of them closes the connection. */
    void afterPackets(Runnable task) {
        commands.offer(task, 0);
    }

    @Override
    public void run(Object command) {
        lastUsedMillis = channel.publisher().isInBatch()
                ? lastUsedMillis
                : context.clock().currentTimeMillis();
        if (state != State.ACQUIRING && !ownership().isOwner()) {
            commands.close(); // onEvicted follows
        } else if (command instanceof Packet packet) {
            handle(packet);
        } else {
            ((Runnable) command).run();
        }
    }

    private void handle(Packet packet) {
        switch (packet.type()) {
            case PUBLISH -> publishes.publish(packet);
            case PUBREL -> publishes.release(packet.id());
            case PUBACK, PUBREC, PUBCOMP -> deliveries.onAck(packet);
            case SUBSCRIBE, UNSUBSCRIBE -> subscriptions.handle(packet, services.pacer());
            case PINGREQ -> out.sendPingResponse();
            case DISCONNECT -> disconnect();
            default -> throw new MqttException(Reason.PROTOCOL_ERROR, "unexpected " + packet.type());
        }
    }

    private void disconnect() {
        runFirst(List.of(() -> await(publishes.whenDrained(), ignored -> host.onDisconnectPacket())));
        session.disconnect();
        channel.consumers().markCleanClose();
        deliveries.close();
    }

    /** Closes the connection once the earlier publishes are acknowledged. */
    @Override
    public void onCommandFailed(Throwable cause) {
        MqttException error = MqttException.of(cause);
        if (error.reason() != Reason.UNAVAILABLE) {
            session.onClientError();
        }
        commands.close();
        afterPublishes(() -> fail(error));
    }

    private void afterPublishes(Runnable task) {
        publishes.whenDrained().thenRun(() -> context.executor().execute(task));
    }

    @Override
    public void fail(MqttException error) {
        host.close(error);
    }

    /** Stops the channel, and releases the client id once the publishes have their results. Called once. */
    void close(boolean isNodeUnavailable, Runnable onClosed) {
        commands.close();
        deliveries.close();
        ClientSession.CloseReason reason =
                isConnected() ? session.closeReason(isNodeUnavailable) : ClientSession.CloseReason.REFUSED;
        if (isConnected()) {
            session.deleteQueuesIfExpired(services.definitions().image());
        }
        state = State.CLOSING;
        // The next owner must also wait for a change in progress, which could otherwise hit its queues.
        queues.whenChangesEnded()
                .whenComplete((ignored, error) -> context.executor()
                        .run(() -> afterPublishes(() -> {
                            state = State.CLOSED;
                            channel.close();
                            channel.release();
                            session.release(reason);
                            onClosed.run();
                        })));
    }

    boolean isConnected() {
        return state == State.CONNECTED;
    }

    boolean isDestinationStalled(String topic) {
        String key = config().topics().toRoutingKey(topic);
        return ShortString.fits(key)
                && channel.publisher()
                        .isDestinationStalled(
                                new Message(config().exchange(), key, MessageProperties.NONE, new byte[0], false));
    }

    void onWritable() {
        commands.drain();
        channel.consumers().onWritable();
        deliveries.advance();
    }

    List<ChannelStatistics> statistics(InetSocketAddress peer) {
        return state == State.CLOSED
                ? List.of()
                : List.of(channel.statistics(peer, isOpen(), lastUsedMillis, services.settleTimeoutMillis()));
    }

    @Override
    public void withDefinitions(Consumer<DefinitionsImage> step) {
        DefinitionsImage image = services.definitions().currentImage();
        if (image == null) {
            await(context.vhost().whenCurrent(), ignored -> runFirst(List.of(() -> withDefinitions(step))));
        } else {
            step.accept(image);
        }
    }

    @Override
    public void runFirst(List<Runnable> steps) {
        commands.runFirst(steps);
    }

    @Override
    public @Nullable Packet pollPacket(Predicate<Packet> property) {
        if (commands.peek() instanceof Packet packet && property.test(packet)) {
            commands.skip(1);
            return packet;
        }
        return null;
    }

    @Override
    public ConnectionContext connection() {
        return context;
    }

    @Override
    public MqttConfig config() {
        return services.config();
    }

    @Override
    public ConnectOptions options() {
        return options;
    }

    @Override
    public ClientSession ownership() {
        return session.ownership();
    }

    @Override
    public int number() {
        return 1;
    }

    @Override
    public boolean isTopic(String exchange) {
        return true;
    }

    @Override
    public String protocolLabel() {
        return options.protocolLabel();
    }

    @Override
    public String name() {
        return context.name() + " (1)";
    }

    @Override
    public void confirm(long tag, boolean isMultiple, boolean isConfirmed) {
        publishes.onConfirm(tag, isMultiple, isConfirmed);
    }

    @Override
    public void returnMessage(Message message) {
        throw new IllegalStateException("no PUBLISH is mandatory");
    }

    @Override
    public DeliveryWriter writerFor(String consumerTag) {
        return deliveries.openingWriter();
    }

    @Override
    public void onConsumerCancelled(String consumerTag) {
        fail(new MqttException(Reason.UNSPECIFIED, "queue '" + consumerTag + "' was deleted, or has no leader"));
    }

    @Override
    public boolean isOpen() {
        return commands.isOpen();
    }

    @Override
    public <T extends @Nullable Object> void await(
            CompletionStage<T> stage, Consumer<T> onSuccess, Predicate<Throwable> onFailure) {
        commands.await(stage, onSuccess, onFailure);
    }
}
