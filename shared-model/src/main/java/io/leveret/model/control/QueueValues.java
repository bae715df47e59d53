package io.leveret.model.control;

import java.util.Map;
import java.util.Set;

/**
 * The values of one {@link QueueMeasure} for all queues.
 *
 * @param values by vhost and name; queues with the value 0 may be omitted
 * @param nodes the nodes known to have reported values for the queues that they lead
 */
public record QueueValues(Map<String, Map<String, Double>> values, Set<String> nodes) {
    /** Returns the value for a queue, or 0 if it is unknown. */
    public double of(String vhost, String name) {
        Double value = values.getOrDefault(vhost, Map.of()).get(name);
        return value == null ? 0 : value;
    }
}
