package io.leveret.model.view;

import java.util.List;

/** A summary of the messages that one node has set aside, with at most {@link #NAMED_MAX} of the oldest entries. */
public record SetAsideSummary(int queues, long messages, List<SetAsideView> first) {
    public static final int NAMED_MAX = 10;

    public static SetAsideSummary of(List<SetAsideView> entries) {
        return new SetAsideSummary(
                entries.size(),
                entries.stream().mapToLong(SetAsideView::messages).sum(),
                entries.stream().limit(NAMED_MAX).toList());
    }
}
