package io.leveret.node.crosscluster;

import io.leveret.node.amqp.client.ClientException;

/** The operations that a {@link LinkSession} performs on the active cluster. Blocking, and not thread-safe. */
interface ActiveClusterClient {
    LinkResponse send(LinkRequest request) throws LinkException;

    /** Deletes a queue in the active cluster unless it has consumers. */
    void deleteUnused(String queue) throws ClientException;
}
