package io.leveret.model.control;

import java.util.List;
import java.util.Map;

/** The queues that one page shows: their names, by vhost. */
public record QueueNames(Map<String, List<String>> names) {}
