package io.leveret.node.broker.event;

import java.util.Map;

/** A broker event to publish. {@code kind} becomes the routing key, and {@code fields} the message headers. */
record BrokerEvent(String kind, Map<String, Object> fields) {}
