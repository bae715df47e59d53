package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;

/** An open port. {@code protocol} is as in RabbitMQ, such as {@code amqp/ssl}, {@code stomp} or {@code clustering}. */
public record ListenerView(
        String node,
        String protocol,
        @JsonProperty("ip_address") String address,
        int port) {}
