package io.leveret.node.broker.definitions;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Definitions for tests. Changes are agreed on at once, unless the test simulates a slow node, one that is behind, or
 * one without a majority.
 */
public final class InMemoryDefinitions implements Definitions {
    private final List<DefinitionsListener> listeners = new CopyOnWriteArrayList<>();
    private volatile DefinitionsImage agreed = DefinitionsImage.EMPTY;
    private volatile DefinitionsImage applied = DefinitionsImage.EMPTY;
    private volatile boolean isBehind;
    private volatile boolean isUnavailable;
    private final List<Runnable> slow = new ArrayList<>();
    private boolean isSlow;
    private int readCount;
    private volatile CompletableFuture<?> lease = CompletableFuture.completedFuture(null);
    private volatile CompletableFuture<?> propagation = lease;

    /** This node has no routing lease until the future completes. */
    public void setLease(CompletableFuture<?> renewed) {
        lease = renewed;
    }

    /** Other nodes may lack this node's definitions until the future completes. */
    public void setPropagation(CompletableFuture<?> propagated) {
        propagation = propagated;
    }

    @Override
    public DefinitionsImage currentImage() {
        return lease.isDone() ? applied : null;
    }

    @Override
    public CompletionStage<?> whenCurrent() {
        return lease;
    }

    @Override
    public CompletionStage<?> whenPropagated() {
        return propagation;
    }

    /** While behind, this node sees new changes only when it asks for them. */
    public void setBehind(boolean behind) {
        isBehind = behind;
    }

    public void setUnavailable(boolean unavailable) {
        isUnavailable = unavailable;
    }

    /** While slow, changes wait. Afterwards they are agreed on in their order. */
    public void setSlow(boolean slowly) {
        List<Runnable> due;
        synchronized (this) {
            isSlow = slowly;
            due = slowly ? List.of() : List.copyOf(slow);
            if (!slowly) {
                slow.clear();
            }
        }
        due.forEach(Runnable::run);
    }

    /** Agrees on a change of another node. */
    public synchronized Outcome agree(DefinitionChange change) {
        DefinitionChange.AppliedChange result = change.applyTo(agreed);
        agreed = result.image();
        if (!isBehind) {
            applied = agreed;
            listeners.forEach(listener -> listener.onChanged(result.delta(), applied));
        }
        return result.outcome();
    }

    @Override
    public DefinitionsImage image() {
        return applied;
    }

    @Override
    public synchronized CompletionStage<Outcome> submit(DefinitionChange change, String author) {
        if (isUnavailable) {
            return CompletableFuture.failedFuture(new DefinitionsUnavailableException("no majority"));
        }
        isBehind = false;
        if (isSlow) {
            CompletableFuture<Outcome> later = new CompletableFuture<>();
            slow.add(() -> later.complete(agree(change)));
            return later;
        }
        return CompletableFuture.completedFuture(agree(change));
    }

    @Override
    public synchronized CompletionStage<DefinitionsImage> fetchLatest() {
        readCount++;
        if (isUnavailable) {
            return CompletableFuture.failedFuture(new DefinitionsUnavailableException("no majority"));
        }
        applied = agreed;
        return CompletableFuture.completedFuture(applied);
    }

    @Override
    public void addListener(DefinitionsListener listener) {
        listeners.add(listener);
    }

    /** Returns the number of quorum reads so far. */
    public synchronized int readCount() {
        return readCount;
    }
}
