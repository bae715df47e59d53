package io.leveret.node.crosscluster;

import io.leveret.node.amqp.client.ClientException;

/** What a {@link LinkSession} needs of its connection to the active cluster. One thread; the methods block. */
interface ActiveClusterClient {
    LinkResponse send(LinkRequest request) throws LinkException;

    /** Deletes a queue there unless it has consumers. */
    void deleteUnused(String queue) throws ClientException;
}
