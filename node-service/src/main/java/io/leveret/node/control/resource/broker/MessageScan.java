package io.leveret.node.control.resource.broker;

import io.leveret.model.Causes;
import io.leveret.model.QueueName;
import io.leveret.model.control.MessageQuery;
import io.leveret.model.view.BrowsedMessage;
import io.leveret.model.view.DeadLetterView;
import io.leveret.model.view.MessagePage;
import io.leveret.model.view.MessagePage.Group;
import io.leveret.node.broker.browse.DeadLetterExplainer;
import io.leveret.node.broker.browse.MessageIdFormat;
import io.leveret.node.broker.browse.MessageMatcher;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.browse.QueueReader.Contents;
import io.leveret.node.broker.browse.QueueReader.Entry;
import io.leveret.node.broker.browse.QueueReader.Range;
import io.leveret.node.broker.browse.QueueReader.Slice;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.MessageStatus;
import io.leveret.node.broker.queue.QueueUnavailableException;
import io.leveret.node.cluster.metadata.QueuePlacement;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import io.leveret.node.control.http.RequestMemory;
import io.leveret.node.control.view.MessageContents;
import io.leveret.node.runtime.NodeClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads and matches the messages for one request of the message browser. It runs on the request's thread, so the
 * queue's event loop only lists ids. It holds one slice of messages at a time, and the response.
 */
final class MessageScan {
    /** Maximum size of the properties and truncated bodies in a page. */
    static final int MAX_RESPONSE_BYTES = 4 << 20;

    /** Estimated size of a message in a response, in addition to its properties and body. */
    static final int MESSAGE_OVERHEAD = 500;

    /** A request starts no further slice after this time. */
    private static final long MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A request starts no further slice once it has read this much. */
    private static final long MAX_READ_BYTES = 128L << 20;

    private final QueueReader reader;
    private final QueueName queue;
    private final MessageIdFormat ids;
    private final MessageQuery query;
    private final MessageMatcher matcher;
    private final RequestMemory memory;
    private final NodeClock clock;
    private final List<BrowsedMessage> messages = new ArrayList<>();
    private List<Group> groups = List.of();
    private long scanned;
    private long unreadable;
    private long readBytes;
    private long responseBytes;
    private long position;
    private @Nullable MessageId lastScanned;

    MessageScan(QueueReader reader, QueuePlacement queue, MessageQuery query, RequestMemory memory, NodeClock clock) {
        this.reader = reader;
        this.queue = queue.queue();
        this.ids = new MessageIdFormat(queue.incarnation());
        this.query = query;
        this.matcher = new MessageMatcher(query.filter(), queue.queue());
        this.memory = memory;
        this.clock = clock;
    }

    /** Scans the range until it ends or a limit is reached. Call once. */
    MessagePage run(Range start) {
        long startNanos = clock.nanoTime();
        Range range = start;
        while (true) {
            Slice slice = await(reader.list(range, sliceSize()));
            boolean isComplete = scan(slice);
            boolean isEnd = isComplete && slice.isLast();
            if (isEnd
                    || !isComplete
                    || isFull()
                    || readBytes >= MAX_READ_BYTES
                    || clock.nanoTime() - startNanos >= MAX_NANOS) {
                return toPage(slice, isEnd);
            }
            range = range.after(slice);
        }
    }

    /** Without a filter, every message is returned, so none beyond the count is read. */
    private int sliceSize() {
        return query.count() > 0 && query.filter().isEmpty()
                ? query.count() - messages.size()
                : QueueReader.MAX_SLICE_MESSAGES;
    }

    private boolean isFull() {
        return query.count() > 0 && messages.size() == query.count();
    }

    /** Examines a slice. Returns false if it stopped early, because the page is full or memory is short. */
    private boolean scan(Slice slice) {
        position = slice.position();
        List<Entry> candidates = slice.entries().stream()
                .filter(entry -> matcher.matchesState(entry.status()))
                .toList();
        long bytes = Entry.totalBytes(candidates);
        if (bytes > 0 && !memory.share().acquireOrRefuse(bytes, true)) {
            return false;
        }
        readBytes += bytes;
        Contents contents = candidates.isEmpty() ? Contents.NONE : await(reader.read(candidates));
        List<Group> matches = new ArrayList<>();
        int count = 0;
        for (Entry entry : slice.entries()) {
            if (isFull() || !examine(entry, contents, matches)) {
                break;
            }
            count++;
            position++;
            lastScanned = entry.id();
        }
        scanned += count;
        groups = MessagePage.mergeGroups(groups, matches);
        memory.share().release(bytes);
        return count == slice.entries().size();
    }

    /** Adds the message to the page and to {@code matches} if it matches. Returns false if it does not fit. */
    private boolean examine(Entry entry, Contents contents, List<Group> matches) {
        Message message = contents.messages().get(entry.id());
        boolean isUnreadable = contents.unreadable().contains(entry.id());
        if (message == null ? isUnreadable && !matcher.needsContent() : matcher.matchesContent(message)) {
            if (query.count() > 0 && !tryAdd(entry, message)) {
                return false;
            }
            DeadLetterView death = message == null ? null : DeadLetterExplainer.parse(message, queue);
            matches.add(death == null ? new Group(null, null, 1) : new Group(death.reason(), death.sourceQueue(), 1));
        }
        unreadable += isUnreadable ? 1 : 0;
        return true;
    }

    private boolean tryAdd(Entry entry, @Nullable Message message) {
        long bytes = MESSAGE_OVERHEAD
                + (message == null ? 0L : message.header().length + Math.min(entry.bodyBytes(), query.truncate()));
        if (responseBytes + bytes > MAX_RESPONSE_BYTES || !memory.tryReserve(bytes)) {
            return false;
        }
        responseBytes += bytes;
        MessageStatus status = entry.status();
        messages.add(new BrowsedMessage(
                ids.format(entry.id()),
                position,
                MessageMatcher.stateName(status),
                status.isRedelivered(),
                status.deliveryCount(),
                status.dueAtMillis(),
                entry.expiresAtMillis(),
                entry.bodyBytes(),
                message == null ? null : MessageContents.of(message, entry.bodyBytes(), query.truncate()),
                message == null ? null : DeadLetterExplainer.explain(message, queue, clock.currentTimeMillis())));
        return true;
    }

    private MessagePage toPage(Slice slice, boolean isEnd) {
        if (!isEnd && lastScanned == null) {
            throw outOfMemory();
        }
        return new MessagePage(
                messages,
                groups.stream().mapToLong(Group::count).sum(),
                groups,
                scanned,
                unreadable,
                position,
                slice.total(),
                isEnd ? null : ids.format(Objects.requireNonNull(lastScanned)),
                ids.format(slice.until()));
    }

    static ControlApiException outOfMemory() {
        return ControlApiException.unavailable(
                "not enough memory for messages while other requests are in progress. Try again later");
    }

    /** Waits for a {@link QueueReader}. A change of leader becomes a 503, because the request may be repeated. */
    static <T> T await(CompletionStage<T> stage) {
        return Await.result(stage.exceptionally(failure -> {
            Throwable cause = Causes.unwrap(failure);
            throw cause instanceof QueueUnavailableException
                    ? ControlApiException.unavailable(String.valueOf(cause.getMessage()))
                    : new CompletionException(cause);
        }));
    }
}
