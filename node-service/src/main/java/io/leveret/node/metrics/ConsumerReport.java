package io.leveret.node.metrics;

import io.leveret.model.view.ConsumerView;

/** A consumer as reported by its channel, together with the id that its queue uses for it. */
public record ConsumerReport(String consumerId, ConsumerView view) {}
