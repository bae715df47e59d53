package io.leveret.node.broker.definitions;

import io.leveret.model.QueueName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.MirroringPolicy;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueDefinition;
import io.leveret.model.definition.QueueKind;
import io.leveret.model.definition.QueueType;
import java.util.Map;

/** The two compacted queues of a vhost that has had an MQTT client. See docs/internals/mqtt.md. */
public final class MqttQueues {
    /**
     * Placed and promoted like a quorum queue, but writable with one replica, so that two brokers and a witness survive
     * a failure. Also the default for sessions: see {@link SessionMirroringRules}.
     */
    static final MirroringPolicy MIRRORING = MirroringPolicy.ofQuorumQueue(3, 1);

    /** Wills leave their queue as dead letters. Each names its own exchange, so this one does not exist. */
    private static final String WILL_EXCHANGE = "amq.mqtt.wills";

    private MqttQueues() {}

    public static QueueName sessions(VhostName vhost) {
        return new QueueName(vhost, QueueKind.MQTT_SESSIONS_NAME);
    }

    public static QueueName retained(VhostName vhost) {
        return new QueueName(vhost, QueueKind.MQTT_RETAINED_NAME);
    }

    /** Returns the change that creates one of the two queues. */
    public static DefinitionChange declaration(QueueName name) {
        String type = QueueType.COMPACTED.keyword();
        Map<String, Object> arguments = QueueKind.of(name) == QueueKind.MQTT_SESSIONS
                ? Map.of(QueueType.ARGUMENT, type, PolicyKey.DEAD_LETTER_EXCHANGE.argument(), WILL_EXCHANGE)
                : Map.of(QueueType.ARGUMENT, type);
        return new DefinitionChange.DeclareQueue(new QueueDefinition(name, true, false, false, arguments), null);
    }
}
