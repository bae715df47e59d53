package io.leveret.model.definition;

import java.util.List;
import java.util.Set;

/**
 * The names of the policy keys up to release 1.2.0.
 *
 * @deprecated use {@link PolicyKey}, which also has the later keys
 */
@Deprecated
public final class PolicyKeys {
    public static final String HA_MODE = "ha-mode";
    public static final String HA_PARAMS = "ha-params";
    public static final String HA_SYNC_MODE = "ha-sync-mode";
    public static final String HA_SYNC_BATCH_SIZE = "ha-sync-batch-size";
    public static final String HA_PROMOTE_ON_SHUTDOWN = "ha-promote-on-shutdown";
    public static final String HA_PROMOTE_ON_FAILURE = "ha-promote-on-failure";
    public static final String HA_MIN_IN_SYNC = "ha-min-in-sync";
    public static final String HA_REPLACE_LOST = "ha-replace-lost";
    public static final String HA_KEEP_UNACKED = "ha-keep-unacked";
    public static final String MESSAGE_DEDUPLICATION = "x-message-deduplication";
    public static final String DEDUPLICATION_HEADER = "x-deduplication-header";
    public static final String CACHE_SIZE = "x-cache-size";
    public static final String CACHE_TTL = "x-cache-ttl";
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
    public static final String DIAGNOSIS_PERIOD = "diagnosis-period";
    public static final String OVERFLOW = "overflow";
    public static final String QUEUE_MODE = "queue-mode";
    public static final String QUEUE_VERSION = "queue-version";
    public static final String QUEUE_LEADER_LOCATOR = "queue-leader-locator";
    public static final String QUEUE_MASTER_LOCATOR = "queue-master-locator";
    public static final String ALTERNATE_EXCHANGE = "alternate-exchange";
    public static final String DEAD_LETTER_EXCHANGE = "dead-letter-exchange";
    public static final String DEAD_LETTER_ROUTING_KEY = "dead-letter-routing-key";
    public static final String DEAD_LETTER_STRATEGY = "dead-letter-strategy";
    public static final String MAX_AGE = "max-age";
    public static final String STREAM_MAX_SEGMENT_SIZE_BYTES = "stream-max-segment-size-bytes";
    public static final String STREAM_FILTER_SIZE_BYTES = "stream-filter-size-bytes";
    public static final String INITIAL_CLUSTER_SIZE = "initial-cluster-size";
    public static final String TARGET_GROUP_SIZE = "target-group-size";
    public static final String FEDERATION_UPSTREAM = "federation-upstream";
    public static final String FEDERATION_UPSTREAM_SET = "federation-upstream-set";
    public static final String FEDERATION_UPSTREAM_PATTERN = "federation-upstream-pattern";

    public static final int MAX_CACHE_SIZE = PolicyKey.MAX_CACHE_SIZE;
    public static final long NO_DELIVERY_LIMIT = PolicyKey.NO_DELIVERY_LIMIT;
    public static final List<String> DELAYED_RETRY =
            DelayedRetry.KEYS.stream().map(PolicyKey::key).toList();
    public static final Set<String> LIMITS = PolicyKey.names(
            key -> key.operatorRule() == PolicyPrecedence.Rule.LOWER && !DelayedRetry.KEYS.contains(key));
    public static final Set<String> OPERATOR = PolicyKey.names(key -> key.has(PolicyKey.Trait.OPERATOR));
    public static final Set<String> NOT_FOR_CLASSIC_QUEUES = QueueType.CLASSIC.inapplicablePolicyKeys();

    private PolicyKeys() {}
}
