package io.leveret.model.control;

import java.util.List;
import java.util.Map;

/** The names of the queues shown on one page, by vhost. */
public record QueueNames(Map<String, List<String>> names) {}
