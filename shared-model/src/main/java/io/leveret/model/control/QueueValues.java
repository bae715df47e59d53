package io.leveret.model.control;

import java.util.Map;
import java.util.Set;

/**
 * One {@link QueueMeasure} of all queues.
 *
 * @param values by vhost and name; queues with the value 0 may be left out
 * @param nodes those that are known to have told the values of the queues that they lead
 */
public record QueueValues(Map<String, Map<String, Double>> values, Set<String> nodes) {
    /** The value of a queue; 0 when it is not known. */
    public double of(String vhost, String name) {
        Double value = values.getOrDefault(vhost, Map.of()).get(name);
        return value == null ? 0 : value;
    }
}
