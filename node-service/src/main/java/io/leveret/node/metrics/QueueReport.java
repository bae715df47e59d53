package io.leveret.node.metrics;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.model.view.MessageStats;
import io.leveret.model.view.QueueFigures;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of a queue, from its leader. {@code activeConsumers} has the ids of the consumers that currently
 * receive messages. {@code idleSince} is the time of the last use in the API's format, or null while the queue is in
 * use.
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
        @Nullable Long headTimestamp) {}
