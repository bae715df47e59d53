package io.leveret.node.passive;

import io.leveret.node.amqp.client.ClientException;

/** What a {@link LinkRun} needs of its connection to the active cluster. One thread; the methods block. */
interface ActiveSide {
    LinkAnswer ask(LinkRequest request) throws LinkException;

    /** Deletes a queue there unless it has consumers. */
    void deleteUnused(String queue) throws ClientException;
}
