package io.leveret.system.differential;

import io.leveret.testing.MqttClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/** Generates the steps of a random MQTT program. It avoids the cases in {@code mqtt-differences.txt}. Deterministic. */
final class MqttProgram {
    /** A reserved type, QoS 3, a truncated topic, a length of five bytes, and a CONNACK. */
    private static final String[] MALFORMED = {"0000", "3606000161000100", "3003000961", "30ffffffff01", "20020000"};

    private final SplittableRandom random;
    private final boolean isRabbitMq;
    private final Map<String, Connection> connections = new HashMap<>();
    private final int salt;
    private int messageCount;

    private static final class Connection {
        private boolean isV5;
        private boolean isPersistent;
        private boolean hasAlias;
        private boolean hasSkippedAck;
    }

    MqttProgram(long seed, boolean isRabbitMq) {
        random = new SplittableRandom(seed);
        salt = random.nextInt();
        this.isRabbitMq = isRabbitMq;
    }

    List<String> firstSteps() {
        return isRabbitMq
                ? List.of("amqp tap b.#", "c login limited limited")
                : List.of(
                        "w0 connect 5 clean",
                        "w1 connect 5 clean",
                        "w2 connect 5 clean",
                        "w0 subscribe $share/g/jobs/#,$share/h/jobs/+ 1");
    }

    List<String> nextSteps(Predicate<String> isConnected) {
        String id = pick("a", "b", "c");
        int draw = random.nextInt(100);
        if (draw < (isConnected.test(id) ? 5 : 50)) {
            // Mosquitto 2.0.11 omits the will and the DISCONNECT of some takeovers.
            return isConnected.test(id) && !isRabbitMq ? List.of(id + " drop") : connect(id, isConnected.test(id));
        } else if (!isConnected.test(id) || draw < 12) {
            return List.of(isRabbitMq ? amqpStep() : sharedStep());
        }
        Connection connection = connections.get(id);
        String step;
        if (draw < 38) {
            step = subscribe(id, connection);
        } else if (draw < 45) {
            step = "unsubscribe " + filter(id);
        } else if (draw < 54) {
            step = close(connection);
        } else if (draw < 57 && isRabbitMq && !connection.hasSkippedAck) {
            connection.hasSkippedAck = true;
            step = "skip-ack";
        } else {
            step = publish(id, connection);
        }
        return List.of(id + " " + step);
    }

    private List<String> connect(String id, boolean isTakeover) {
        String oldestLevel = isRabbitMq && id.equals("c") ? "4" : "3";
        String level = pick(oldestLevel, "4", "4", "5", "5", "5", "5");
        Connection previous = connections.get(id);
        // RabbitMQ does not wait until the exclusive queues of the previous connection are deleted.
        boolean isClean = random.nextInt(3) == 0 || (isTakeover && !previous.isPersistent);
        // RabbitMQ leaks the queues of a session that has an expiry of 0, but no clean start.
        String expiry = random.nextBoolean() && (isClean || !isRabbitMq) ? "0" : pick("1000", "2000", "4294967295");
        if (!isClean && previous != null && previous.isPersistent) {
            level = previous.isV5 ? "5" : pick(oldestLevel, "4");
        }
        Connection connection = new Connection();
        connection.isV5 = level.equals("5");
        connection.isPersistent = connection.isV5 ? !expiry.equals("0") : !isClean;
        connections.put(id, connection);
        List<String> steps = new ArrayList<>();
        if (random.nextBoolean()) {
            steps.add(
                    id + " will " + id + "/will " + payload() + " " + publishOptions() + messageProperties(connection));
        }
        steps.add(id + " connect " + level + (isClean ? " clean" : " resume")
                + (connection.isV5
                        ? " SESSION_EXPIRY:" + expiry
                                + some(
                                        isRabbitMq ? "RECEIVE_MAXIMUM:2" : "RECEIVE_MAXIMUM:100",
                                        "TOPIC_ALIAS_MAXIMUM:5",
                                        "MAXIMUM_PACKET_SIZE:10000",
                                        "USER_PROPERTY:k=v",
                                        "REQUEST_PROBLEM_INFORMATION:0")
                        : ""));
        // RabbitMQ does not report a session without queues as present.
        if (connection.isPersistent && isRabbitMq) {
            steps.add(id + " " + subscribe(id, connection));
        }
        return steps;
    }

    private String subscribe(String id, Connection connection) {
        String filter = filter(id);
        int options = qos();
        if (connection.isV5) {
            options |= (isRabbitMq ? random.nextInt() : fixedOptions(id, filter))
                    & (MqttClient.NO_LOCAL | MqttClient.RETAIN_AS_PUBLISHED);
            options |= sometimes(random.nextBoolean() ? MqttClient.RETAINED_IF_NEW : MqttClient.NO_RETAINED);
        }
        return "subscribe " + (random.nextInt(5) == 0 ? "a/other," : "") + filter + " " + options
                + (connection.isV5 ? some("SUBSCRIPTION_ID:" + pick("1", "200", "268435455")) : "");
    }

    /** Mosquitto 2.0.11 ignores changed options. No-local is the same for all of a client's filters, whose copies are merged. */
    private int fixedOptions(String id, String filter) {
        return salt ^ (id.equals("a") ? MqttClient.NO_LOCAL : 0) ^ (filter.hashCode() & MqttClient.RETAIN_AS_PUBLISHED);
    }

    private String publish(String id, Connection connection) {
        String topic = topic(id);
        String alias = connection.isV5 ? some("TOPIC_ALIAS:1") : "";
        if (!alias.isEmpty()) {
            topic = connection.hasAlias && random.nextBoolean() ? "''" : topic;
            connection.hasAlias = true;
        }
        return "publish " + topic + " " + (random.nextInt(10) == 0 ? "''" : payload()) + " " + publishOptions() + alias
                + messageProperties(connection);
    }

    private int publishOptions() {
        return qos() | sometimes(MqttClient.RETAIN);
    }

    private int qos() {
        return random.nextInt(isRabbitMq ? 2 : 3);
    }

    private String messageProperties(Connection connection) {
        return connection.isV5
                ? some(
                        "PAYLOAD_FORMAT:1",
                        "MESSAGE_EXPIRY:5000",
                        "CONTENT_TYPE:text/plain",
                        "RESPONSE_TOPIC:" + (isRabbitMq ? "a/reply" : "a/re.ply"),
                        "CORRELATION_DATA:" + pick("id", "ÿþ", "LONG"),
                        "USER_PROPERTY:z=é",
                        "USER_PROPERTY:k=",
                        "USER_PROPERTY:z=2",
                        "USER_PROPERTY:x-trace=t")
                : "";
    }

    private String close(Connection connection) {
        String disconnect = connection.isV5
                ? "disconnect " + pick("0", "0", "4")
                        + (connection.isPersistent ? pick("", " SESSION_EXPIRY:0", " SESSION_EXPIRY:3000") : "")
                : "disconnect 0";
        return pick(disconnect, disconnect, "drop", "raw " + pick(MALFORMED));
    }

    private String amqpStep() {
        return random.nextInt(3) == 0
                ? "amqp topology"
                : "amqp send " + topic("amqp").replace('/', '.') + " amqp_" + payload()
                        + pick("", " transient", " persistent")
                        + some(
                                "content-type",
                                "correlation",
                                "expiration timestamp",
                                "unmapped",
                                "reply-topic",
                                "scalars",
                                "nested",
                                "x-header");
    }

    private String sharedStep() {
        String filter = pick("$share/g/jobs/#", "$share/h/jobs/+");
        String publish = "publish " + pick("jobs/a ", "jobs/a/b ") + payload() + " "
                + (random.nextInt(3) | sometimes(MqttClient.RETAIN));
        return pick("w1 ", "w2 ") + pick("subscribe " + filter + " 1", "unsubscribe " + filter, publish, publish);
    }

    private boolean needsPermittedTopic(String id) {
        return isRabbitMq && id.equals("c") && random.nextInt(4) > 0;
    }

    private String topic(String id) {
        return needsPermittedTopic(id)
                ? pick("a", "a/b", "c/b")
                : pick(
                        "a",
                        "a/b",
                        "a/b",
                        "b",
                        "b/é",
                        "c/b",
                        "a/b/c",
                        "/a",
                        "a/",
                        "b//c",
                        isRabbitMq ? "b.é" : pick("$app/b", "a.b", "a/*", "a%2Eb", "a/1.2"));
    }

    private String filter(String id) {
        if (random.nextBoolean()) {
            return isRabbitMq ? topic(id).replace('.', '/') : topic(id);
        }
        return needsPermittedTopic(id)
                ? pick("a/#", "c/+")
                : pick("#", "+", "a/#", "b/#", "a/+", "+/b", "+/+", "+/+/c", "+/#", "b/will", "$app/#");
    }

    private String payload() {
        return "m" + ++messageCount;
    }

    private int sometimes(int flag) {
        return random.nextInt(3) == 0 ? flag : 0;
    }

    private String some(String... words) {
        StringBuilder chosen = new StringBuilder();
        for (String word : words) {
            chosen.append(random.nextInt(4) == 0 ? " " + word : "");
        }
        return chosen.toString();
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
