package io.leveret.node.metrics;

import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView.QueueTotals;

/** Aggregate statistics of one node, covering its client connections and the queues that it leads. */
public record NodeTotals(QueueTotals queues, MessageStats stats, int connections, int channels, int consumers) {}
