package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * An open port.
 *
 * @param node the node that listens
 * @param protocol RabbitMQ's name for the protocol, such as {@code amqp/ssl}, {@code stomp} or {@code clustering}
 * @param address the address that it is bound to
 * @param port the TCP port
 */
public record ListenerView(
        String node,
        String protocol,
        @JsonProperty("ip_address") String address,
        int port) {}
