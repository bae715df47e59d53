package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.leveret.model.view.MessagePage;
import org.jspecify.annotations.Nullable;

/**
 * A request for one {@link MessagePage}.
 *
 * @param after the id of the message after which reading starts; it need not be in the queue any more
 * @param until the id of the last message to read; null for the queue's newest
 * @param offset the position at which reading starts if {@code after} is null, from 0
 * @param count the maximum number of messages to return; 0 only counts and groups them
 * @param truncate the maximum number of bytes to return of each body
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MessageQuery(
        MessageFilter filter,
        @Nullable String after,
        @Nullable String until,
        long offset,
        int count,
        int truncate) {
    public static final int DEFAULT_COUNT = 50;
    public static final int MAX_COUNT = 1_000;
    public static final int DEFAULT_TRUNCATE = 4 << 10;
    public static final int MAX_TRUNCATE = 1 << 20;

    /** Creates a query that starts at the oldest message. */
    public static MessageQuery of(MessageFilter filter, int count) {
        return new MessageQuery(filter, null, null, 0, count, DEFAULT_TRUNCATE);
    }

    public MessageQuery withOffset(long newOffset) {
        return new MessageQuery(filter, after, until, newOffset, count, truncate);
    }

    public MessageQuery withCount(int newCount) {
        return new MessageQuery(filter, after, until, offset, newCount, truncate);
    }

    public MessageQuery withTruncate(int newTruncate) {
        return new MessageQuery(filter, after, until, offset, count, newTruncate);
    }

    public MessageQuery withRange(@Nullable String newAfter, @Nullable String newUntil) {
        return new MessageQuery(filter, newAfter, newUntil, offset, count, truncate);
    }

    /** Returns the query that continues after the page, which must not be the last. */
    public MessageQuery next(MessagePage page) {
        return withRange(page.next(), page.until());
    }
}
