package io.leveret.node.metrics;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.QueueFigures;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a queue, from its leader. {@code activeConsumers} has the ids of the consumers that currently
 * receive messages. {@code idleSince} is the time of the last use in the API's format, or null while the queue is in
 * use. {@code activity} is by consumer id, and null without consumers or before release 1.2.0.
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record QueueReport(
        String vhost,
        String name,
        QueueFigures figures,
        MessageStats stats,
        @Nullable String idleSince,
        Set<String> activeConsumers,
        @Nullable String exclusiveConsumerTag,
        List<String> consumerTags,
        @Nullable Long headTimestamp,
        @Nullable Map<String, ConsumerActivity> activity) {}
