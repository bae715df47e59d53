package io.leveret.model.definition;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys that a policy may have. */
public final class PolicyKeys {
    public static final String HA_MODE = "ha-mode";
    public static final String HA_PARAMS = "ha-params";
    public static final String HA_SYNC_MODE = "ha-sync-mode";
    public static final String HA_SYNC_BATCH_SIZE = "ha-sync-batch-size";
    public static final String HA_PROMOTE_ON_SHUTDOWN = "ha-promote-on-shutdown";
    public static final String HA_PROMOTE_ON_FAILURE = "ha-promote-on-failure";
    /** Minimum number of in-sync replicas. Below this number, the queue refuses publishes. */
    public static final String HA_MIN_IN_SYNC = "ha-min-in-sync";
    /** If false, {@code ha-mode: exactly} does not create a replacement mirror when a replica's node goes down. */
    public static final String HA_REPLACE_LOST = "ha-replace-lost";
    /** If true, consumers keep their unacked messages when the leader fails. */
    public static final String HA_KEEP_UNACKED = "ha-keep-unacked";

    // The deduplication keys have the same names as the queue arguments, as in RabbitMQ's deduplication plugin.
    public static final String MESSAGE_DEDUPLICATION = "x-message-deduplication";
    public static final String DEDUPLICATION_HEADER = "x-deduplication-header";
    public static final String CACHE_SIZE = "x-cache-size";
    public static final String CACHE_TTL = "x-cache-ttl";
    /** The largest {@link #CACHE_SIZE}. */
    public static final int MAX_CACHE_SIZE = 1_000_000;

    public static final String MESSAGE_TTL = "message-ttl";
    public static final String EXPIRES = "expires";
    public static final String MAX_LENGTH = "max-length";
    public static final String MAX_LENGTH_BYTES = "max-length-bytes";
    public static final String MAX_IN_MEMORY_LENGTH = "max-in-memory-length";
    public static final String MAX_IN_MEMORY_BYTES = "max-in-memory-bytes";
    public static final String DELIVERY_LIMIT = "delivery-limit";
    public static final String CONSUMER_TIMEOUT = "consumer-timeout";
    public static final String CONSUMER_DISCONNECTED_TIMEOUT = "consumer-disconnected-timeout";
    public static final String DELAYED_RETRY_TYPE = "delayed-retry-type";
    public static final String DELAYED_RETRY_MIN = "delayed-retry-min";
    public static final String DELAYED_RETRY_MAX = "delayed-retry-max";
    public static final String DELAYED_RETRY_MULTIPLIER = "delayed-retry-multiplier";
    /** Milliseconds for which a problem must last before the queue gets a diagnosis. 0 disables diagnoses. */
    public static final String DIAGNOSIS_PERIOD = "diagnosis-period";

    public static final String OVERFLOW = "overflow";
    public static final String QUEUE_MODE = "queue-mode";
    public static final String QUEUE_VERSION = "queue-version";
    public static final String QUEUE_LEADER_LOCATOR = "queue-leader-locator";
    public static final String QUEUE_MASTER_LOCATOR = "queue-master-locator";
    public static final String ALTERNATE_EXCHANGE = "alternate-exchange";
    public static final String DEAD_LETTER_EXCHANGE = "dead-letter-exchange";
    public static final String DEAD_LETTER_ROUTING_KEY = "dead-letter-routing-key";
    /** With {@code at-least-once}, a message stays in its queue until its dead-letter queues have it. */
    public static final String DEAD_LETTER_STRATEGY = "dead-letter-strategy";

    public static final String MAX_AGE = "max-age";
    public static final String STREAM_MAX_SEGMENT_SIZE_BYTES = "stream-max-segment-size-bytes";
    public static final String STREAM_FILTER_SIZE_BYTES = "stream-filter-size-bytes";
    public static final String INITIAL_CLUSTER_SIZE = "initial-cluster-size";
    public static final String TARGET_GROUP_SIZE = "target-group-size";
    public static final String FEDERATION_UPSTREAM = "federation-upstream";
    public static final String FEDERATION_UPSTREAM_SET = "federation-upstream-set";
    public static final String FEDERATION_UPSTREAM_PATTERN = "federation-upstream-pattern";

    /**
     * The value of {@link #DELIVERY_LIMIT} for no limit, as in RabbitMQ 4. Release 1.1.0 also reads it as no limit.
     * Other negative values are invalid, because that release would drop each requeued message.
     */
    public static final long NO_DELIVERY_LIMIT = -1;

    /** Keys for which the lower value applies if both a policy and an operator policy define them. */
    public static final Set<String> LIMITS = Set.of(
            EXPIRES,
            MESSAGE_TTL,
            MAX_LENGTH,
            MAX_LENGTH_BYTES,
            MAX_IN_MEMORY_LENGTH,
            MAX_IN_MEMORY_BYTES,
            DELIVERY_LIMIT);

    /** The keys of delayed retry. */
    public static final List<String> DELAYED_RETRY =
            List.of(DELAYED_RETRY_TYPE, DELAYED_RETRY_MIN, DELAYED_RETRY_MAX, DELAYED_RETRY_MULTIPLIER);

    /** The only keys that an operator policy may have. */
    public static final Set<String> OPERATOR = Stream.concat(
                    LIMITS.stream(),
                    Stream.of(
                            HA_MODE,
                            HA_PARAMS,
                            HA_SYNC_MODE,
                            OVERFLOW,
                            QUEUE_VERSION,
                            TARGET_GROUP_SIZE,
                            DIAGNOSIS_PERIOD,
                            DELAYED_RETRY_TYPE,
                            DELAYED_RETRY_MIN,
                            DELAYED_RETRY_MAX,
                            DELAYED_RETRY_MULTIPLIER))
            .collect(Collectors.toUnmodifiableSet());

    /**
     * Keys for quorum queues and streams. A policy with one of these does not match any classic queue, except that
     * {@link #DELAYED_RETRY_TYPE} makes {@link #DELIVERY_LIMIT} applicable.
     */
    public static final Set<String> NOT_FOR_CLASSIC_QUEUES = Set.of(
            MAX_AGE,
            STREAM_MAX_SEGMENT_SIZE_BYTES,
            STREAM_FILTER_SIZE_BYTES,
            QUEUE_LEADER_LOCATOR,
            INITIAL_CLUSTER_SIZE,
            DELIVERY_LIMIT,
            MAX_IN_MEMORY_LENGTH,
            MAX_IN_MEMORY_BYTES,
            TARGET_GROUP_SIZE);

    private PolicyKeys() {}
}
