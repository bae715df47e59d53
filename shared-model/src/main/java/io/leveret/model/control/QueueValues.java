package io.leveret.model.control;

import java.util.Map;

/** One {@link QueueMeasure} of all queues, by vhost and name. Queues with the value 0 are left out. */
public record QueueValues(Map<String, Map<String, Double>> values) {
    /** The value of a queue; 0 when it is not known. */
    public double of(String vhost, String name) {
        Double value = values.getOrDefault(vhost, Map.of()).get(name);
        return value == null ? 0 : value;
    }
}
