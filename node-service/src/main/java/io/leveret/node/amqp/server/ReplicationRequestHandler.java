package io.leveret.node.amqp.server;

import io.leveret.model.VhostName;
import java.util.concurrent.CompletionStage;

/** Answers the requests that another cluster sends over an AMQP connection. Any thread; must not block. */
@FunctionalInterface
public interface ReplicationRequestHandler {
    CompletionStage<byte[]> handle(VhostName vhost, byte[] request);
}
