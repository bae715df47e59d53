package io.leveret.node.amqp.server;

import io.leveret.model.VhostName;
import java.util.concurrent.CompletionStage;

/** Handles the requests that another cluster sends over an AMQP connection. Thread-safe; must not block. */
@FunctionalInterface
public interface ReplicationRequestHandler {
    CompletionStage<byte[]> handle(VhostName vhost, byte[] request);
}
