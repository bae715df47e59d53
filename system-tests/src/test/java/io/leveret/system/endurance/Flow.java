package io.leveret.system.endurance;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** A queue with its clients' protocols and its policy, which inherits the mirroring. */
enum Flow {
    ORDERS(Protocol.AMQP, Protocol.AMQP, Trait.DEDUPLICATION),
    PAYMENTS(Protocol.STOMP, Protocol.AMQP, Trait.QUORUM, Trait.DEDUPLICATION, Trait.RETRY),
    JOBS(Protocol.AMQP, Protocol.STOMP, Trait.RETRY, Trait.FAIR),
    EVENTS(Protocol.AMQP, Protocol.AMQP, Trait.ORDERED, Trait.DEDUPLICATION, Trait.RETRY),
    TRANSFERS(Protocol.STOMP, Protocol.STOMP, Trait.QUORUM, Trait.ORDERED, Trait.DEDUPLICATION, Trait.RETRY),
    READINGS(Protocol.MQTT, Protocol.STOMP, Trait.QUORUM, Trait.TTL, Trait.INTERMITTENT),
    ALERTS(Protocol.MQTT, Protocol.AMQP, Trait.DROP_HEAD, Trait.INTERMITTENT),
    COMMANDS(Protocol.STOMP, Protocol.MQTT, Trait.INTERMITTENT),
    QUOTES(Protocol.AMQP, Protocol.AMQP, Trait.REJECT_PUBLISH, Trait.EXPIRATION, Trait.INTERMITTENT),
    UPLOADS(Protocol.AMQP, Protocol.AMQP, Trait.LARGE),
    ARCHIVE(Protocol.AMQP, Protocol.AMQP, Trait.BACKLOG);

    static final String VHOST = "endurance";
    static final String DEAD_LETTERS = "failed";
    static final String GROUP_HEADER = "group";
    static final long TTL_MILLIS = 8_000;
    /** Longer than a record stays in the write-ahead log, so that the journal writes and compacts segments. */
    static final long BACKLOG_MILLIS = 720_000;

    static final long MIN_RETRY_MILLIS = 500;
    static final int DELIVERY_LIMIT = 5;
    private static final String DEAD_LETTERING =
            ",'dead-letter-exchange':'" + DEAD_LETTERS + "','dead-letter-strategy':'at-least-once'";

    enum Protocol {
        AMQP,
        MQTT,
        STOMP
    }

    enum Trait {
        QUORUM(""),
        DEDUPLICATION("'x-message-deduplication':true,'x-deduplication-header':'message_id','x-cache-ttl':600000,"
                + "'ha-keep-unacked':true"),
        RETRY("'delayed-retry-type':'all','delayed-retry-multiplier':2,'delivery-count-mode':'explicit',"
                + "'delayed-retry-min':" + MIN_RETRY_MILLIS + ",'delivery-limit':" + DELIVERY_LIMIT + DEAD_LETTERING),
        /** Needs deduplication, because a resent copy would join its group at the end. */
        ORDERED("'message-group-header':'" + GROUP_HEADER + "'"),
        FAIR("'message-group-header':'" + GROUP_HEADER + "','message-group-mode':'fair'"),
        TTL("'message-ttl':" + TTL_MILLIS + DEAD_LETTERING),
        DROP_HEAD("'max-length':100" + DEAD_LETTERING),
        REJECT_PUBLISH("'max-length':200,'overflow':'reject-publish'"),
        /** Some messages have an expiration, and no dead-letter exchange keeps them. */
        EXPIRATION(""),
        /** The only consumer is often offline, so that limits apply. */
        INTERMITTENT(""),
        LARGE(""),
        /** Has no consumer until the run ends. */
        BACKLOG("'queue-mode':'lazy','message-ttl':" + BACKLOG_MILLIS + DEAD_LETTERING);

        private final String policyKeys;

        Trait(String policyKeys) {
            this.policyKeys = policyKeys;
        }
    }

    final Protocol publisher;
    final Protocol consumer;
    private final List<Trait> traits;

    Flow(Protocol publisher, Protocol consumer, Trait... traits) {
        this.publisher = publisher;
        this.consumer = consumer;
        this.traits = List.of(traits);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns the MQTT topic, which is also the routing key for {@code amq.topic}. */
    String topic() {
        return name().toLowerCase(Locale.ROOT);
    }

    String queue() {
        return consumer == Protocol.MQTT ? "mqtt-subscription-" + topic() + "qos1" : topic();
    }

    /** Returns JSON members with single quotes, or an empty string. */
    String policyKeys() {
        return traits.stream()
                .map(trait -> trait.policyKeys)
                .filter(keys -> !keys.isEmpty())
                .collect(Collectors.joining(","));
    }
}
