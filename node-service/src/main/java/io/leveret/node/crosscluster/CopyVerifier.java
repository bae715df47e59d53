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
 * One step of {@code standby verify}: see docs/internals/replication.md, "Verification". It reads checksums for about a second,
 * and then settles its suspects, so that the cursor is all that the next step needs. Pure; one thread. Bound: a page of names,
 * two pages of checksums, and {@link #SUSPECTS_MAX} ids beyond those.
 */
final class CopyVerifier {
    /** With a page of each side on top, a recheck stays below {@link PairRequest#RUNS_MAX}. */
    private static final int SUSPECTS_MAX = 4096;

    private static final long READ_MILLIS = 1_000;

    /** For leaders that are new or changing. With the next, it keeps a step within the timeout of a control request. */
    private static final long RETRY_MILLIS = 2_000;

    private static final long CATCH_UP_MILLIS = 7_000;

    /** After one look, a settlement that a failover undoes, or a queue that is declared again, could pass for a difference. */
    private static final int LOOKS = 2;

    /** The two clusters. The calls block. */
    interface Clusters {
        /** In the passive cluster. */
        int queueCount();

        /** The next names of the queues of either cluster, in their order. */
        List<String> queuesAfter(String name) throws LinkException;

        QueueCopyResponse askPassive(String queue, IdRangeSet ids) throws LinkException;

        QueueCopyResponse askActive(String queue, IdRangeSet ids) throws LinkException;

        /** What the status of the link says now of each queue. */
        Function<String, LinkProgress> copied() throws LinkException;

        long nowMillis();

        void pause();
    }

    /** @param untilMillis the link claims to have copied all changes before this time; 0: the copy is not complete */
    record LinkProgress(long untilMillis, @Nullable String reason) {}

    private final Clusters sites;
    private final @Nullable String only;
    private long retriedMillis;

    /** @param only null for all queues */
    CopyVerifier(Clusters sites, @Nullable String only) {
        this.sites = sites;
        this.only = only;
    }

    /** @param cursor from the last step; null at first */
    VerificationView step(@Nullable String cursor) throws LinkException {
        QueueComparison last = cursor == null ? null : QueueComparison.ofCursor(cursor);
        List<QueueComparison> checks = new ArrayList<>();
        if (last != null && !last.isRead()) {
            checks.add(last);
        }
        Iterator<String> names = namesAfter(last).iterator();
        boolean isOver = checks.isEmpty() && !names.hasNext();
        long begin = sites.nowMillis();
        long suspects = 0;
        while (!isOver) {
            if (last == null || last.isRead()) {
                if (!names.hasNext()) {
                    isOver = namesAfter(last).isEmpty();
                    break;
                }
                last = new QueueComparison(names.next());
                checks.add(last);
            }
            suspects += last.readNext(this::read);
            if (suspects > SUSPECTS_MAX || sites.nowMillis() - begin - retriedMillis > READ_MILLIS) {
                break;
            }
        }
        settle(checks);
        return new VerificationView(
                checks.stream()
                        .filter(QueueComparison::isRead)
                        .map(QueueComparison::view)
                        .toList(),
                last == null || last.isRead() ? null : last.view(),
                only == null ? sites.queueCount() : 1,
                isOver || last == null ? null : last.cursor());
    }

    private List<String> namesAfter(@Nullable QueueComparison last) throws LinkException {
        if (only != null) {
            return last == null ? List.of(only) : List.of();
        }
        return sites.queuesAfter(last == null ? "" : last.name);
    }

    /** The passive side comes first: what it has then was committed before the active side is asked. */
    private QueueComparison.PagePair read(String queue, IdRangeSet ids) throws LinkException {
        while (true) {
            long begin = sites.nowMillis();
            QueueCopyResponse here = sites.askPassive(queue, ids);
            QueueComparison.PagePair pages = new QueueComparison.PagePair(
                    here,
                    here instanceof QueueCopyResponse.Checksums page
                            ? sites.askActive(queue, ids.within(MessageId.ZERO, page.to()))
                            : here);
            if (pages.there() instanceof QueueCopyResponse.Checksums || retriedMillis >= RETRY_MILLIS) {
                return pages;
            }
            sites.pause();
            retriedMillis += Math.max(1, sites.nowMillis() - begin);
        }
    }

    /** A suspect is a difference only if it stays although the link claims to have caught up. */
    private void settle(List<QueueComparison> checks) throws LinkException {
        long deadline = sites.nowMillis() + CATCH_UP_MILLIS - retriedMillis;
        for (int look = 0; look < LOOKS; look++) {
            List<QueueComparison> open =
                    checks.stream().filter(QueueComparison::hasSuspects).toList();
            if (open.isEmpty()) {
                return;
            }
            long seen = sites.nowMillis();
            Function<String, LinkProgress> copied = sites.copied();
            while (sites.nowMillis() < deadline && isAnyCatchingUp(open, copied, seen)) {
                sites.pause();
                copied = sites.copied();
            }
            for (QueueComparison each : open) {
                LinkProgress claim = copied.apply(each.name);
                each.recheck(this::read);
                if (claim.untilMillis() <= seen) {
                    each.giveUp(Objects.requireNonNullElse(claim.reason(), "the replication lag is too high"));
                }
            }
        }
        checks.forEach(QueueComparison::confirm);
    }

    /** No time is spent on a copy that is far behind. */
    private static boolean isAnyCatchingUp(
            List<QueueComparison> open, Function<String, LinkProgress> copied, long seen) {
        return open.stream()
                .mapToLong(each -> copied.apply(each.name).untilMillis())
                .anyMatch(until -> until <= seen && until > seen - CATCH_UP_MILLIS);
    }
}
