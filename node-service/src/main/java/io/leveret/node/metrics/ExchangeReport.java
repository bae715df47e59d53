package io.leveret.node.metrics;

import io.leveret.model.view.MessageStats;

/** Statistics on the publishes of one node's clients to an exchange. */
public record ExchangeReport(String vhost, String name, MessageStats stats) {}
