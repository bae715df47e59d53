package io.leveret.model.control;

import java.util.List;
import java.util.Map;

/** The names of the queues on one page of a queue listing, grouped by vhost. */
public record QueueNames(Map<String, List<String>> names) {}
