package io.leveret.node.metrics;

import io.leveret.model.view.ConsumerView;

/** A consumer's view, as reported by its channel, with the id that its queue uses for it. */
public record ConsumerReport(String consumerId, ConsumerView view) {}
