package io.leveret.node.clients;

/**
 * The publish counts of an exchange.
 *
 * @param publishIn messages published to the exchange
 * @param publishOut copies that queues received; a message routed to three queues counts three times
 */
public record PublishCounts(long publishIn, long publishOut) {
    public PublishCounts plus(PublishCounts other) {
        return new PublishCounts(publishIn + other.publishIn, publishOut + other.publishOut);
    }
}
