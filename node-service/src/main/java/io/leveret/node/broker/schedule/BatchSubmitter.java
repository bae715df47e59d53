package io.leveret.node.broker.schedule;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.definitions.PassiveGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Submits the batches of a {@link ChangeSchedule}. Submitting one again is harmless, because what has taken effect is
 * left out. Blocking, and not thread-safe.
 *
 * @param <E> what the caller throws if a submission fails or times out
 */
public final class BatchSubmitter<E extends Exception> {
    /** Blocks until a submission has an outcome. */
    @FunctionalInterface
    public interface Waiter<E extends Exception> {
        Outcome await(CompletionStage<Outcome> submission) throws E;
    }

    private final Definitions store;
    private final String author;
    private final UnaryOperator<DefinitionChange> wrapper;
    private final Waiter<E> waiter;
    private final BiConsumer<DefinitionChange, Outcome.Refusal> onRefused;

    /**
     * @param wrapper converts a scheduled change into the one to submit
     * @param onRefused receives each scheduled change that is left out. By throwing, it stops the rest of an atomic batch.
     */
    public BatchSubmitter(
            Definitions store,
            String author,
            UnaryOperator<DefinitionChange> wrapper,
            Waiter<E> waiter,
            BiConsumer<DefinitionChange, Outcome.Refusal> onRefused) {
        this.store = store;
        this.author = author;
        this.wrapper = wrapper;
        this.waiter = waiter;
        this.onRefused = onRefused;
    }

    /** Returns when all nodes route with the changes that it has made. */
    public void submit(Batch batch) throws E {
        List<DefinitionChange> changes = batch.changes();
        if (!batch.isAtomic() || changes.size() == 1) {
            submitIndividually(changes);
        } else {
            submitAtomically(batch, changes);
        }
    }

    private void submitIndividually(List<DefinitionChange> changes) throws E {
        List<CompletionStage<Outcome>> submissions = changes.stream()
                .map(change -> store.submit(wrapper.apply(change), author))
                .toList();
        List<Outcome> outcomes = new ArrayList<>();
        for (CompletionStage<Outcome> submission : submissions) {
            outcomes.add(waiter.await(submission));
        }
        for (int i = 0; i < changes.size(); i++) {
            if (outcomes.get(i).isRefused()) {
                onRefused.accept(changes.get(i), outcomes.get(i).requireRefusal());
            }
        }
    }

    private void submitAtomically(Batch batch, List<DefinitionChange> changes) throws E {
        Outcome outcome =
                waiter.await(store.declareAll(changes.stream().map(wrapper).toList(), author));
        if (!outcome.isRefused() || submitIfOutdated(changes)) {
            return;
        }
        // The changes are valid, so the node lacks the capacity for some of them, or no node can hold a queue.
        if (batch.groups().size() == 1) {
            changes.forEach(change -> onRefused.accept(change, outcome.requireRefusal()));
            return;
        }
        for (List<DefinitionChange> group : batch.groups()) {
            submit(new Batch(List.of(group), true));
        }
    }

    /**
     * Tries the changes on the current definitions. If some have taken effect or are refused, as after a client has
     * declared one of the queues, it schedules and submits the rest, and returns true.
     */
    private boolean submitIfOutdated(List<DefinitionChange> changes) throws E {
        DefinitionsImage current = store.image();
        DefinitionsImage image = current;
        List<DefinitionChange> rest = new ArrayList<>();
        for (DefinitionChange change : changes) {
            DefinitionChange wrapped = wrapper.apply(change);
            String passiveReason = PassiveGuard.refusalReason(wrapped, image);
            DefinitionChange.AppliedChange applied = wrapped.applyTo(image);
            if (passiveReason != null) {
                onRefused.accept(change, new Outcome.Refusal(Outcome.RefusalKind.PRECONDITION_FAILED, passiveReason));
            } else if (applied.outcome().isRefused()) {
                onRefused.accept(change, applied.outcome().requireRefusal());
            } else if (applied.outcome().kind() != Outcome.Kind.UNCHANGED) {
                rest.add(change);
                image = applied.image();
            }
        }
        if (rest.size() == changes.size()) {
            return false;
        }
        for (Batch batch : new ChangeSchedule(current, rest).batches()) {
            submit(batch);
        }
        return true;
    }
}
