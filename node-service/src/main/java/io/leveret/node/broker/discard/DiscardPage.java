package io.leveret.node.broker.discard;

import java.util.List;
import java.util.Map;

/**
 * A part of a {@link DiscardLog}, for another node or a file. The component names are stored.
 *
 * @param now the writer's monotonic time. The reader converts the other times by it, so wall clocks need not agree.
 * @param omissions for each vhost, when the log last evicted one of its losses
 * @param last the sequence number after which the next page starts
 */
public record DiscardPage(long now, List<DiscardRecord> records, Map<String, Omission> omissions, long last) {
    /** Has a time and a position like a {@link DiscardRecord}. */
    public record Omission(long at, long position) {}

    public DiscardPage {
        records = List.copyOf(records);
        omissions = Map.copyOf(omissions);
    }
}
