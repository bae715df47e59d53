package io.leveret.node.bridge.plan;

import java.util.Map;

/** Declares what a bridge needs at one of its ends. Calls wait for the answer of the broker. */
public interface Topology {
    /** Declares a queue, unless there is one of this name. An existing queue may have any properties. */
    void declareIfMissing(SourceSpec.Queue queue) throws BridgeException;

    boolean hasQueue(String queue) throws BridgeException;

    /** Declares an exclusive queue with a new name. @return the name */
    String declareExclusiveQueue(Map<String, Object> arguments) throws BridgeException;

    boolean hasExchange(String exchange) throws BridgeException;

    /** Declares a durable exchange that copies to all its bindings, takes no publishes, and ends with its last binding. */
    default void declareRelay(String exchange, Map<String, Object> arguments) throws BridgeException {
        declareExchange(new ExchangeSpec(exchange, "fanout", true, true, true, arguments));
    }

    void declareExchange(ExchangeSpec exchange) throws BridgeException;

    void bindQueue(String queue, String exchange, UpstreamBinding binding) throws BridgeException;

    void bindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException;

    void unbindExchange(String destination, String source, UpstreamBinding binding) throws BridgeException;

    /** Does nothing if there is none. */
    void deleteExchange(String exchange) throws BridgeException;

    /** Does nothing if there is none. */
    void deleteQueue(String queue) throws BridgeException;
}
