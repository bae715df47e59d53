package io.leveret.node.bridge.plan;

import java.util.Map;

/** Declares queues, exchanges and bindings at a bridge's source or target. Calls block until the broker responds. */
public interface Topology {
    /** Declares a queue unless one with this name exists, in which case its properties are not checked. */
    void declareIfMissing(SourceSpec.Queue queue) throws BridgeException;

    boolean hasQueue(String queue) throws BridgeException;

    /** Declares an exclusive queue with a generated name, and returns that name. */
    String declareExclusiveQueue(Map<String, Object> arguments) throws BridgeException;

    boolean hasExchange(String exchange) throws BridgeException;

    /** Declares a durable, internal, auto-delete fanout exchange. */
    default void declareRelay(String exchange, Map<String, Object> arguments) throws BridgeException {
        declareExchange(new ExchangeSpec(exchange, "fanout", true, true, true, arguments));
    }

    void declareExchange(ExchangeSpec exchange) throws BridgeException;

    void bindQueue(String queue, String exchange, UpstreamBinding binding) throws BridgeException;

    void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException;

    void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException;

    /** Deletes the exchange if it exists. */
    void deleteExchange(String exchange) throws BridgeException;

    /** Deletes the queue if it exists. */
    void deleteQueue(String queue) throws BridgeException;
}
