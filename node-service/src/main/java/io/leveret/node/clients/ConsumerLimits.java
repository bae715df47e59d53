package io.leveret.node.clients;

/**
 * What applies to the consumers of each channel.
 *
 * @param maxConsumers negative: no limit
 * @param prefetch of each consumer until the client sends basic.qos; 0: none
 * @param channelPrefetch the same for the whole channel
 */
public record ConsumerLimits(long maxConsumers, int prefetch, int channelPrefetch) {
    public static final ConsumerLimits NONE = new ConsumerLimits(-1, 0, 0);
}
