package io.leveret.node.crosscluster;

import io.leveret.model.view.VerificationView;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs one step of {@code passive verify}, which compares a passive vhost's messages with the active one's: see
 * docs/internals/replication.md, "Verification". A step compares checksums for about a second, and then rechecks the
 * messages found on only one side, so that the next step needs only a cursor. Holds at most a page of names, two pages
 * of checksums and {@link #MAX_SUSPECTS} further ids. Deterministic, and not thread-safe.
 */
final class CopyVerifier {
    /** Mismatched ids after which a step stops reading. Keeps a recheck within {@link PairRequest#MAX_ID_RANGES}. */
    private static final int MAX_SUSPECTS = 4096;

    private static final long READ_MILLIS = 1_000;

    /** Time allowed for retries after leader changes. With CATCH_UP_MILLIS, it must fit in the API's timeout. */
    private static final long RETRY_MILLIS = 2_000;

    private static final long CATCH_UP_MILLIS = 7_000;

    /** Rechecks per mismatch. With only one, a failover or a redeclared queue could look like a real difference. */
    private static final int RECHECKS = 2;

    /** Blocking access to the active and the passive cluster. */
    interface Clusters {
        int queueCount();

        /** Returns the next page of queue names from both clusters, in sorted order. */
        List<String> queuesAfter(String name) throws LinkException;

        QueueCopyResponse queryPassive(String queue, IdRangeSet ids) throws LinkException;

        QueueCopyResponse queryActive(String queue, IdRangeSet ids) throws LinkException;

        /** Returns a lookup from queue name to that queue's current replication progress. */
        Function<String, LinkProgress> linkProgress() throws LinkException;

        long nowMillis();

        void pause();
    }

    /** Replication progress of a queue: all changes before {@code untilMillis} are copied (0 if never complete). */
    record LinkProgress(long untilMillis, @Nullable String reason) {}

    private final Clusters clusters;
    private final @Nullable String queueFilter;
    private long retryMillis;

    /** @param queueFilter the single queue to verify, or null for all queues */
    CopyVerifier(Clusters clusters, @Nullable String queueFilter) {
        this.clusters = clusters;
        this.queueFilter = queueFilter;
    }

    /** Verifies the next batch of messages. {@code cursor} is from the previous step's result, or null to start. */
    VerificationView step(@Nullable String cursor) throws LinkException {
        QueueComparison last = cursor == null ? null : QueueComparison.fromCursor(cursor);
        List<QueueComparison> checks = new ArrayList<>();
        if (last != null && !last.isFullyRead()) {
            checks.add(last);
        }
        Iterator<String> names = namesAfter(last).iterator();
        boolean isFinished = checks.isEmpty() && !names.hasNext();
        long startMillis = clusters.nowMillis();
        long suspects = 0;
        while (!isFinished) {
            if (last == null || last.isFullyRead()) {
                if (!names.hasNext()) {
                    isFinished = namesAfter(last).isEmpty();
                    break;
                }
                last = new QueueComparison(names.next());
                checks.add(last);
            }
            suspects += last.readNext(this::read);
            if (suspects > MAX_SUSPECTS || clusters.nowMillis() - startMillis - retryMillis > READ_MILLIS) {
                break;
            }
        }
        resolveSuspects(checks);
        return new VerificationView(
                checks.stream()
                        .filter(QueueComparison::isFullyRead)
                        .map(QueueComparison::toView)
                        .toList(),
                last == null || last.isFullyRead() ? null : last.toView(),
                queueFilter == null ? clusters.queueCount() : 1,
                isFinished || last == null ? null : last.toCursor());
    }

    private List<String> namesAfter(@Nullable QueueComparison last) throws LinkException {
        if (queueFilter != null) {
            return last == null ? List.of(queueFilter) : List.of();
        }
        return clusters.queuesAfter(last == null ? "" : last.name);
    }

    /** Reads a page of checksums from each cluster: passive first, so that it cannot appear ahead of the active. */
    private QueueComparison.PagePair read(String queue, IdRangeSet ids) throws LinkException {
        while (true) {
            long startMillis = clusters.nowMillis();
            QueueCopyResponse passive = clusters.queryPassive(queue, ids);
            QueueComparison.PagePair pages = new QueueComparison.PagePair(
                    passive,
                    passive instanceof QueueCopyResponse.Checksums page
                            ? clusters.queryActive(queue, ids.within(MessageId.ZERO, page.to()))
                            : passive);
            if (pages.active() instanceof QueueCopyResponse.Checksums || retryMillis >= RETRY_MILLIS) {
                return pages;
            }
            clusters.pause();
            retryMillis += Math.max(1, clusters.nowMillis() - startMillis);
        }
    }

    /** Rechecks messages found in only one cluster. They count as differences only once replication has caught up. */
    private void resolveSuspects(List<QueueComparison> checks) throws LinkException {
        long deadline = clusters.nowMillis() + CATCH_UP_MILLIS - retryMillis;
        for (int attempt = 0; attempt < RECHECKS; attempt++) {
            List<QueueComparison> unresolved =
                    checks.stream().filter(QueueComparison::hasSuspects).toList();
            if (unresolved.isEmpty()) {
                return;
            }
            long readAtMillis = clusters.nowMillis();
            Function<String, LinkProgress> progressOf = clusters.linkProgress();
            while (clusters.nowMillis() < deadline && isAnyCatchingUp(unresolved, progressOf, readAtMillis)) {
                clusters.pause();
                progressOf = clusters.linkProgress();
            }
            for (QueueComparison comparison : unresolved) {
                LinkProgress progress = progressOf.apply(comparison.name);
                comparison.recheck(this::read);
                if (progress.untilMillis() <= readAtMillis) {
                    comparison.markBehind(
                            Objects.requireNonNullElse(progress.reason(), "the replication lag is too high"));
                }
            }
        }
        checks.forEach(QueueComparison::confirmSuspects);
    }

    /** Whether replication of any queue is about to pass the read time. Queues far behind are not waited for. */
    private static boolean isAnyCatchingUp(
            List<QueueComparison> unresolved, Function<String, LinkProgress> progressOf, long readAtMillis) {
        return unresolved.stream()
                .mapToLong(comparison -> progressOf.apply(comparison.name).untilMillis())
                .anyMatch(until -> until <= readAtMillis && until > readAtMillis - CATCH_UP_MILLIS);
    }
}
