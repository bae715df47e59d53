package io.leveret.model.view;

import java.util.List;

/**
 * A summary of a node's set-aside (quarantined) messages.
 *
 * @param queues the number of entries, each for one queue
 * @param messages the number of messages in all entries
 * @param first the oldest {@link #NAMED_MAX} entries
 */
public record SetAsideSummary(int queues, long messages, List<SetAsideView> first) {
    public static final int NAMED_MAX = 10;

    public static SetAsideSummary of(List<SetAsideView> entries) {
        return new SetAsideSummary(
                entries.size(),
                entries.stream().mapToLong(SetAsideView::messages).sum(),
                entries.stream().limit(NAMED_MAX).toList());
    }
}
