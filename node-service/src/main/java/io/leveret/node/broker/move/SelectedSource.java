package io.leveret.node.broker.move;

import io.leveret.model.QueueName;
import io.leveret.model.control.MessageFilter;
import io.leveret.model.control.MoveRequest;
import io.leveret.node.broker.browse.MessageMatcher;
import io.leveret.node.broker.browse.QueueReader;
import io.leveret.node.broker.browse.QueueReader.Contents;
import io.leveret.node.broker.browse.QueueReader.Entry;
import io.leveret.node.broker.browse.QueueReader.Range;
import io.leveret.node.broker.browse.QueueReader.Slice;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.IdRangeSetBuilder;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.MessageProperties;
import io.leveret.node.broker.move.MoveSource.Delivery;
import io.leveret.node.broker.queue.MessageStatus.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the batches of a move with ids or a filter, and of a dry run, which takes nothing. It searches the local
 * leader one slice at a time, and takes only the matches. The filter runs on a worker, because a large body would block
 * the event loop.
 *
 * <p>Owned by the move's executor. Holds one slice, which is charged to the context's memory. The caller releases that.
 */
final class SelectedSource {
    private static final String UNREADABLE = "it cannot be read from disk";

    /** Stands in for a message that is deleted, and therefore not read. */
    private static final Message NO_CONTENT = new Message("", "", MessageProperties.NONE, new byte[0], false);

    private final QueueReader reader;
    private final MessageTaker taker;
    private final MoveRequest request;
    private final MessageMatcher matcher;
    private final MoveCounters counters;
    private final MoveContext context;

    /** The matches of the last slice that have not been in a batch yet. */
    private List<Entry> matches = List.of();

    /** The messages that are taken and not given back. The number of a delivery is its index in this list. */
    private List<MessageId> held = List.of();

    private Range range;
    private long listedCount;
    private boolean isRangeEnded;
    private @Nullable String waitReason;

    SelectedSource(MoveSubject.Selection selection, QueueName queue, MoveCounters counters, MoveContext context) {
        this.reader = selection.reader();
        this.taker = selection.taker();
        this.range = selection.range();
        this.request = counters.view().request();
        this.matcher = new MessageMatcher(Objects.requireNonNullElse(request.filter(), MessageFilter.ALL), queue);
        this.counters = counters;
        this.context = context;
    }

    boolean isExhausted() {
        return isRangeEnded && matches.isEmpty();
    }

    /** Returns why the last {@link #fetchBatch} could make no progress, or null. */
    @Nullable
    String waitReason() {
        return waitReason;
    }

    /** Returns the next batch of at most {@code limit} messages. It is empty if this call only searched, or must wait. */
    CompletionStage<List<Delivery>> fetchBatch(int limit) {
        waitReason = null;
        return matches.isEmpty()
                ? then(reader.list(range, QueueReader.MAX_SLICE_MESSAGES), this::search)
                : take(matches.subList(0, Math.min(limit, matches.size())));
    }

    private CompletionStage<List<Delivery>> search(Slice slice) {
        List<Entry> candidates = slice.entries().stream()
                .filter(entry -> request.isSelective()
                        ? matcher.matchesState(entry.status())
                        : entry.status().state() == State.READY)
                .toList();
        if (!matcher.needsContent()) {
            return advance(slice, candidates, 0);
        } else if (!tryReserve(candidates)) {
            return emptyBatch();
        }
        return reader.read(candidates)
                .thenComposeAsync(
                        contents -> then(
                                CompletableFuture.completedFuture(filter(candidates, contents)),
                                found -> advance(
                                        slice, found, contents.unreadable().size())),
                        context.worker());
    }

    private List<Entry> filter(List<Entry> candidates, Contents contents) {
        return candidates.stream()
                .filter(entry -> {
                    Message message = contents.messages().get(entry.id());
                    return message != null && matcher.matchesContent(message);
                })
                .toList();
    }

    /** Stores the matches of a slice, and counts all its other messages as scanned. */
    private CompletionStage<List<Delivery>> advance(Slice slice, List<Entry> found, int unreadableCount) {
        matches = found.stream()
                .filter(entry -> entry.status().state() != State.UNACKED
                        || (entry.status().isDeadLetter() && selectsByState()))
                .toList();
        counters.recordSkipped("it is unacked", found.size() - matches.size());
        counters.recordSkipped(UNREADABLE, unreadableCount);
        counters.recordScanned(slice.entries().size() - matches.size());
        listedCount += slice.entries().size();
        range = range.after(slice);
        isRangeEnded = slice.isLast();
        Set<MessageId> ids = range.ids();
        if (isRangeEnded && ids != null) {
            counters.recordScanned(ids.size() - listedCount);
            counters.recordMissed(ids.size() - listedCount);
        }
        return emptyBatch();
    }

    private CompletionStage<List<Delivery>> take(List<Entry> wanted) {
        if (!isDeletion() && !tryReserve(wanted)) {
            return emptyBatch();
        } else if (request.isDryRun()) {
            return read(wanted, wanted);
        }
        return taker.take(wanted.stream().map(Entry::id).toList())
                .thenComposeAsync(taken -> onTaken(wanted, taken), context.executor());
    }

    private CompletionStage<List<Delivery>> onTaken(List<Entry> wanted, @Nullable Set<MessageId> ids) {
        if (ids == null) {
            waitReason = "the queue's leader is not serving";
            return emptyBatch();
        }
        List<Entry> taken =
                wanted.stream().filter(entry -> ids.contains(entry.id())).toList();
        held = taken.stream().map(Entry::id).toList();
        return read(wanted, taken);
    }

    private CompletionStage<List<Delivery>> read(List<Entry> wanted, List<Entry> taken) {
        matches = List.copyOf(matches.subList(wanted.size(), matches.size()));
        counters.recordScanned(wanted.size());
        return then(isDeletion() ? CompletableFuture.completedFuture(Contents.NONE) : reader.read(taken), contents -> {
            List<Delivery> batch = new ArrayList<>();
            for (int i = 0; i < taken.size(); i++) {
                Entry entry = taken.get(i);
                Message message =
                        isDeletion() ? NO_CONTENT : contents.messages().get(entry.id());
                if (message != null) {
                    batch.add(new Delivery(i, message, entry.status().isRedelivered()));
                }
            }
            int unreadableCount = contents.unreadable().size();
            counters.recordSkipped(UNREADABLE, unreadableCount);
            counters.recordMissed(wanted.size() - batch.size() - unreadableCount);
            return batch.isEmpty() ? giveBack().thenApply(ignored -> batch) : CompletableFuture.completedFuture(batch);
        });
    }

    /** Returns the ids of these messages of the batch, for the caller to remove, and gives the others back. */
    IdRangeSet ack(List<Delivery> deliveries) {
        List<MessageId> acked =
                deliveries.stream().map(delivery -> held.get(delivery.number())).toList();
        List<MessageId> others = new ArrayList<>(held);
        others.removeAll(Set.copyOf(acked));
        taker.giveBack(others);
        held = acked;
        IdRangeSetBuilder ids = new IdRangeSetBuilder();
        acked.forEach(id -> ids.add(id.epoch(), id.index()));
        return ids.build();
    }

    /** Gives back the messages of the last batch that have not been removed. */
    CompletionStage<?> giveBack() {
        List<MessageId> ids = held;
        held = List.of();
        return taker.giveBack(ids);
    }

    /** Pending dead letters are taken only on request, by a filter for unacked messages. */
    private boolean selectsByState() {
        MessageFilter filter = request.filter();
        return filter != null && filter.state() != null;
    }

    private boolean isDeletion() {
        return request.action().equals(MoveRequest.DELETE);
    }

    private boolean tryReserve(List<Entry> entries) {
        long bytes = Entry.totalBytes(entries);
        if (!context.memory().fits(bytes)) {
            waitReason = MoveContext.NO_MEMORY;
            return false;
        }
        context.memory().forceAcquire(bytes);
        return true;
    }

    private <T> CompletionStage<List<Delivery>> then(
            CompletionStage<T> stage, Function<T, CompletionStage<List<Delivery>>> step) {
        return stage.thenComposeAsync(step, context.executor());
    }

    private static CompletionStage<List<Delivery>> emptyBatch() {
        return CompletableFuture.completedFuture(List.of());
    }
}
