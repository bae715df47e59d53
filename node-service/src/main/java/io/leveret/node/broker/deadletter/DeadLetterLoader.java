package io.leveret.node.broker.deadletter;

import io.leveret.node.broker.deadletter.SendAttempt.State;
import io.leveret.node.broker.message.Message;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.queue.core.BodyReader;
import io.leveret.node.broker.queue.core.DeadLetterStore;
import io.leveret.node.broker.queue.core.LiveMessage;
import io.leveret.node.runtime.MessagePool;
import io.leveret.node.runtime.MessagePool.Use;
import io.leveret.node.runtime.SerialExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Loads the next dead letters of a {@link DeadLetterBacklog}, in order, and limits the number and memory of those in
 * flight. Memory is reserved in the {@link MessagePool} before a body is read. Owned by the queue's executor.
 */
final class DeadLetterLoader {
    /** One dead letter up to this size may always be in flight, even if other queues have exhausted the pool. */
    private static final int GUARANTEED_BYTES = 4 << 10;

    private final SerialExecutor executor;
    private final DeadLetterStore store;
    private final DeadLetterBacklog backlog;
    private final BiConsumer<SendAttempt, Message> onLoaded;
    private final MessagePool.Share memory;
    private final MessagePool.Share stalledMemory;
    private final Map<MessageId, List<SendAttempt>> inFlight = new HashMap<>();

    /** The next dead letter, while it waits for memory. */
    private @Nullable SendAttempt next;

    /** The number of dead letters in flight that are not stalled. */
    private int activeCount;

    /** The bytes requested from the pool for {@link #next}, or 0 if there is no such request. */
    private long claimedBytes;

    private boolean isClaimPending;
    private boolean isReading;
    private boolean isClosed;

    /** Each attempt that is passed to {@code onLoaded} must be reported as routed, and {@link #release}d. */
    DeadLetterLoader(
            SerialExecutor executor,
            DeadLetterStore store,
            DeadLetterBacklog backlog,
            BiConsumer<SendAttempt, Message> onLoaded) {
        this.executor = executor;
        this.store = store;
        this.backlog = backlog;
        this.onLoaded = onLoaded;
        this.memory = store.pool().share(Use.DEAD_LETTERS);
        this.stalledMemory = store.pool().share(Use.STALLED);
    }

    Set<MessageId> inFlight() {
        return inFlight.keySet();
    }

    /** Whether the result for this dead letter is outstanding from a target that matches the filter. */
    boolean isAwaiting(MessageId id, Predicate<TargetQueue> filter) {
        for (SendAttempt attempt : inFlight.getOrDefault(id, List.of())) {
            for (TargetQueue target : attempt.awaited) {
                if (filter.test(target)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Loads at most one window of dead letters. */
    void load() {
        int limit = store.limits().deadLettersInFlight();
        List<SendAttempt> batch = new ArrayList<>();
        boolean hasMore = true;
        for (int i = 0; hasMore && i < limit && activeCount < limit && !isReading && !isClosed; i++) {
            hasMore = loadNext(batch);
        }
        if (claimedBytes > 0 && !isClaimPending) {
            memory.release(claimedBytes); // the message that this memory was for is gone
            claimedBytes = 0;
        }
        if (!batch.isEmpty()) {
            read(batch);
        }
    }

    /** Passes on the next dead letter, or adds it to the batch to read. Returns false if there is none, or no memory. */
    private boolean loadNext(List<SendAttempt> batch) {
        SendAttempt attempt = next == null ? backlog.poll() : next;
        next = null;
        if (attempt == null) {
            return false;
        }
        LiveMessage entry = store.find(attempt.id);
        if (entry == null) {
            backlog.unpark(attempt.id); // from all lists: if a move gives it back, it is new for each target
        }
        if (entry == null || attempt.isObsolete() || isAddedTwice(attempt)) {
            backlog.onRouted(attempt);
            store.wakeUp();
            return true;
        }
        attempt.bytes = (long) LiveMessage.OVERHEAD_BYTES + entry.bytes();
        if (!(activeCount > 0 ? tryReserve(attempt.bytes) : claim(attempt.bytes))) {
            next = attempt;
            return false;
        }
        inFlight.computeIfAbsent(attempt.id, id -> new ArrayList<>(1)).add(attempt);
        activeCount++;
        Message message = entry.message();
        if (message != null && batch.isEmpty()) {
            onLoaded.accept(attempt, message);
        } else {
            batch.add(attempt);
        }
        return true;
    }

    /** A move may take a dead letter and give it back, unnoticed by the backlog. */
    private boolean isAddedTwice(SendAttempt attempt) {
        return attempt.list == null && (backlog.isParked(attempt.id) || inFlight.containsKey(attempt.id));
    }

    private void read(List<SendAttempt> batch) {
        isReading = true;
        Map<MessageId, Message> messages = new HashMap<>();
        List<BodyReader.Request> requests = new ArrayList<>();
        for (SendAttempt attempt : batch) {
            LiveMessage entry = store.find(attempt.id);
            Message resident = entry == null ? null : entry.message();
            if (resident != null) {
                messages.put(attempt.id, resident);
            } else if (entry != null) {
                requests.add(new BodyReader.Request(attempt.id, entry.position()));
            }
        }
        if (requests.isEmpty()) {
            onRead(batch, messages);
            return;
        }
        store.read(requests, results -> {
            boolean hasMoved = false;
            for (int i = 0; i < requests.size() && !isClosed; i++) {
                BodyReader.Request request = requests.get(i);
                Message message = results.get(i);
                if (message != null) {
                    messages.put(request.id(), message);
                } else {
                    LiveMessage entry = store.find(request.id());
                    hasMoved |= entry != null && entry.position() != request.position();
                }
            }
            if (hasMoved) {
                read(batch); // the whole batch, so that journal compaction does not reorder it
            } else if (!isClosed) {
                onRead(batch, messages);
            }
        });
    }

    private void onRead(List<SendAttempt> batch, Map<MessageId, Message> messages) {
        for (SendAttempt attempt : batch) {
            Message message = messages.get(attempt.id);
            if (message != null) {
                onLoaded.accept(attempt, message);
            } else {
                if (!attempt.isObsolete()) {
                    backlog.retryLater(attempt.id);
                }
                backlog.onRouted(attempt);
                release(attempt);
            }
        }
        isReading = false;
        store.wakeUp();
    }

    private boolean tryReserve(long bytes) {
        boolean fits = !isClaimPending && memory.fits(bytes);
        if (fits) {
            memory.forceAcquire(bytes);
        }
        return fits;
    }

    /** Reserves memory for the first dead letter in flight. If false, the store is woken once it is granted. */
    private boolean claim(long bytes) {
        if (claimedBytes == 0) {
            // Round the request up, unless it is tiny: the pool always grants a queue's first small request, and with
            // thousands of queues these would add up.
            claimedBytes = bytes <= GUARANTEED_BYTES ? bytes : Math.max(bytes, MessagePool.SMALL_BYTES + 1);
            isClaimPending = !memory.claim(claimedBytes, () -> executor.execute(this::onClaimGranted));
        }
        if (isClaimPending) {
            return false;
        }
        if (claimedBytes > bytes) {
            memory.release(claimedBytes - bytes);
        } else if (claimedBytes < bytes) {
            memory.forceAcquire(bytes - claimedBytes);
        }
        claimedBytes = 0;
        return true;
    }

    private void onClaimGranted() {
        isClaimPending = false;
        store.wakeUp();
    }

    /** Ends an attempt, and frees its memory. */
    void release(SendAttempt attempt) {
        inFlight.computeIfPresent(attempt.id, (id, attempts) -> {
            attempts.remove(attempt);
            return attempts.isEmpty() ? null : attempts;
        });
        activeCount -= attempt.isActive() ? 1 : 0;
        (attempt.state == State.CHARGED_AS_STALLED ? stalledMemory : memory).release(attempt.bytes);
        store.wakeUp();
    }

    /**
     * Lets other dead letters pass those that were sent to an unresponsive leader. Their bodies cannot be freed,
     * because a link or that leader may hold them.
     */
    void markStalled() {
        for (SendAttempt attempt :
                inFlight.values().stream().flatMap(List::stream).toList()) {
            if (attempt.isActive() && attempt.awaited.stream().anyMatch(target -> target.handle.isStalled())) {
                attempt.state = State.STALLED;
                activeCount--;
                store.wakeUp();
            }
            if (attempt.state == State.STALLED && store.pool().fitsIntoStalled(attempt.bytes)) {
                attempt.state = State.CHARGED_AS_STALLED;
                stalledMemory.forceAcquire(attempt.bytes);
                memory.release(attempt.bytes);
            }
        }
    }

    void close() {
        isClosed = true;
        memory.close();
        stalledMemory.close();
    }
}
