package io.leveret.node.mqtt;

import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.mqtt.ClientSession;
import io.leveret.node.clients.ConnectionContext;
import io.leveret.node.clients.channel.ChannelContext;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What an MQTT connection's channel offers to its components. Used on the connection's event loop. */
interface SessionContext extends ChannelContext {
    ConnectionContext connection();

    MqttConfig config();

    ConnectOptions options();

    /** Available once the channel has started to acquire the client id. */
    ClientSession ownership();

    /** Runs the steps next, in order, while the connection owns its client id. Each may suspend the channel or add further steps, and is repeated if a permission check has to wait. */
    void runFirst(List<Runnable> steps);

    /** Takes over the packet that would be handled next, if there is one and it has the property. */
    @Nullable
    Packet pollPacket(Predicate<Packet> property);

    /** Runs the rest of a step with definitions that contain every change that any node has confirmed. */
    void withDefinitions(Consumer<DefinitionsImage> step);

    /** Closes the connection immediately. */
    void fail(MqttException error);
}
