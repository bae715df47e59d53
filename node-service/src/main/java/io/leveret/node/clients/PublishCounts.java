package io.leveret.node.clients;

/**
 * How many messages were published to an exchange.
 *
 * @param publishIn messages that were published to it
 * @param publishOut copies that queues received; a message that is routed to three queues counts three times
 */
public record PublishCounts(long publishIn, long publishOut) {
    /** The sum of both. */
    public PublishCounts plus(PublishCounts other) {
        return new PublishCounts(publishIn + other.publishIn, publishOut + other.publishOut);
    }
}
