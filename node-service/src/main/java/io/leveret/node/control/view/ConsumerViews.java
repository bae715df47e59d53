package io.leveret.node.control.view;

import io.leveret.model.QueueName;
import io.leveret.model.view.ConsumerView;
import io.leveret.node.metrics.ConsumerActivity;
import io.leveret.node.metrics.ConsumerReport;
import io.leveret.node.metrics.NodeReport;
import io.leveret.node.metrics.QueueReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the API's consumer views by combining channel data with the state reported by the queues. */
public final class ConsumerViews {
    private ConsumerViews() {}

    public static List<ConsumerView> of(List<NodeReport> reports, QueueViews queues) {
        List<ConsumerView> views = new ArrayList<>();
        for (NodeReport node : reports) {
            if (node.consumers() != null) {
                node.consumers().forEach(consumer -> views.add(view(consumer, queues)));
            }
        }
        return views;
    }

    private static ConsumerView view(ConsumerReport consumer, QueueViews queues) {
        ConsumerView view = consumer.view();
        QueueName name = QueueName.of(view.queue().vhost(), view.queue().name());
        QueueReport queue = queues.report(name);
        boolean isSingleActive = queues.isSingleActive(name);
        // If the queue's leader reported no statistics, assume that its consumers are active.
        boolean isActive = queue == null
                || queue.activeConsumers().isEmpty()
                || queue.activeConsumers().contains(consumer.consumerId());
        Map<String, ConsumerActivity> activities = queue == null ? null : queue.activity();
        ConsumerActivity activity = activities == null ? null : activities.get(consumer.consumerId());
        return new ConsumerView(
                view.tag(),
                view.queue(),
                view.channel(),
                view.isAckRequired(),
                view.isExclusive(),
                isActive,
                !isSingleActive ? "up" : isActive ? "single_active" : "waiting",
                view.prefetch(),
                view.arguments(),
                view.timeoutMillis(),
                activity == null ? null : activity.unacked(),
                activity == null ? null : activity.lastAckSeconds(),
                activity == null ? null : activity.heldSeconds(),
                (activity != null && activity.isStuck()) ? Boolean.TRUE : null);
    }
}
