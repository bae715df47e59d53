package io.leveret.node.broker.event;

import java.util.Map;

/** An event before it becomes a message. The kind is its routing key, and the fields must be valid headers. */
record BrokerEvent(String kind, Map<String, Object> fields) {}
