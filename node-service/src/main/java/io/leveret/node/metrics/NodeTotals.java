package io.leveret.node.metrics;

import io.leveret.model.view.MessageStats;
import io.leveret.model.view.OverviewView.QueueTotals;

/** One node's totals, over the queues that it leads and its clients. */
public record NodeTotals(QueueTotals queues, MessageStats stats, int connections, int channels, int consumers) {}
