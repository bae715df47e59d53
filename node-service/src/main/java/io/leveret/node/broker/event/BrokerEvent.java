package io.leveret.node.broker.event;

import java.util.Map;

/**
 * An event that has not been converted to a message yet.
 *
 * @param kind the routing key, such as {@code queue.created}
 * @param fields the headers; the values must be valid in a field table
 */
record BrokerEvent(String kind, Map<String, Object> fields) {}
