package io.leveret.node.clients;

/** The messages published to an exchange, and the copies that queues received (one per destination queue). */
public record PublishCounts(long publishIn, long publishOut) {
    public PublishCounts plus(PublishCounts other) {
        return new PublishCounts(publishIn + other.publishIn, publishOut + other.publishOut);
    }
}
