package io.leveret.node.control.definitions;

import io.leveret.node.broker.definitions.DefinitionChange;
import io.leveret.node.broker.definitions.Definitions;
import io.leveret.node.broker.definitions.DefinitionsImage;
import io.leveret.node.broker.definitions.Outcome;
import io.leveret.node.broker.schedule.Batch;
import io.leveret.node.broker.schedule.BatchSubmitter;
import io.leveret.node.broker.schedule.ChangeSchedule;
import io.leveret.node.control.http.Await;
import io.leveret.node.control.http.ControlApiException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;

/**
 * Submits the changes of an import or a plan by their {@link ChangeSchedule}, with retries. Blocking.
 *
 * @param progress receives the number of changes that are done
 */
record ScheduleExecutor(Definitions store, String author, IntConsumer progress) {
    /** Attempts per batch. Changes are idempotent, and retries let an import survive a Raft election. */
    private static final int MAX_ATTEMPTS = 3;

    private static final int FIRST_SERVER_ERROR_STATUS = 500;

    /**
     * @param onRefused receives each change that the cluster refuses, with the reason. It may throw a client error to stop.
     * @param unknownOutcome creates the error for a batch that has used up its attempts, from its first change
     */
    void execute(
            DefinitionsImage before,
            List<DefinitionChange> changes,
            BiConsumer<DefinitionChange, String> onRefused,
            BiFunction<DefinitionChange, String, ControlApiException> unknownOutcome) {
        BatchSubmitter<RuntimeException> submitter =
                new BatchSubmitter<>(store, author, UnaryOperator.identity(), Await::result, (change, refusal) -> {
                    if (refusal.kind() == Outcome.RefusalKind.STALE
                            || refusal.kind() == Outcome.RefusalKind.UNAVAILABLE) {
                        throw ControlApiException.unavailable(refusal.reason());
                    }
                    onRefused.accept(change, refusal.reason());
                });
        int done = 0;
        for (Batch batch : new ChangeSchedule(before, changes).batches()) {
            submitWithRetry(submitter, batch, unknownOutcome);
            done += batch.changes().size();
            progress.accept(done);
        }
    }

    private void submitWithRetry(
            BatchSubmitter<RuntimeException> submitter,
            Batch batch,
            BiFunction<DefinitionChange, String, ControlApiException> unknownOutcome) {
        for (int attempt = 1; ; attempt++) {
            try {
                submitter.submit(batch);
                if (attempt > 1) {
                    // The attempt that failed may have made changes that other nodes have not applied yet.
                    Await.result(store.whenPropagated());
                }
                return;
            } catch (ControlApiException e) {
                if (e.status() < FIRST_SERVER_ERROR_STATUS) {
                    throw e;
                } else if (attempt == MAX_ATTEMPTS) {
                    throw unknownOutcome.apply(batch.changes().get(0), e.reason());
                }
            }
        }
    }
}
