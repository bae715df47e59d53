package io.leveret.node.clients;

/**
 * The consumer limits and defaults for each channel.
 *
 * @param maxConsumers the maximum number of consumers, or negative for no limit
 * @param prefetch the per-consumer prefetch until the client sends basic.qos; 0 for no limit
 * @param channelPrefetch the channel-wide prefetch until the client sends basic.qos; 0 for no limit
 */
public record ConsumerLimits(long maxConsumers, int prefetch, int channelPrefetch) {
    public static final ConsumerLimits NONE = new ConsumerLimits(-1, 0, 0);
}
