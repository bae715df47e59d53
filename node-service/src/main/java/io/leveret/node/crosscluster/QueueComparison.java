package io.leveret.node.crosscluster;

import io.leveret.model.view.VerificationView;
import io.leveret.node.broker.message.IdRangeSet;
import io.leveret.node.broker.message.MessageId;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import io.leveret.node.cluster.replication.core.copy.QueueCopyResponse;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Compares one queue between the active and the passive cluster for {@link CopyVerifier}. Covers the messages that
 * either side had when the first page was read. A message or queue that exists on only one side is a <i>suspect</i>
 * rather than a difference, because the change may still be in flight. Deterministic, and not thread-safe.
 */
final class QueueComparison {
    private static final int CURSOR_VERSION = 1;
    private static final int MAX_CURSOR_LENGTH = 8192;
    private static final int MAX_REASON_LENGTH = 500;

    /** One page of checksums from each cluster. If the passive cluster returned an error, both hold that error. */
    record PagePair(QueueCopyResponse passive, QueueCopyResponse active) {}

    /** Fetches one page of message checksums from both clusters, for the lowest of the given message ids. */
    @FunctionalInterface
    interface PageReader {
        PagePair read(String queue, IdRangeSet ids) throws LinkException;
    }

    /** The result of the comparison, in order of increasing severity. */
    private enum Finding {
        NONE,
        DELETED,
        BEHIND,
        UNVERIFIED,
        DIFFERENT
    }

    /** The message ids of a page that only one cluster has, and the queue's incarnation in each (0 if absent). */
    private record Difference(
            MessageId to,
            MessageId last,
            IdRangeSet passiveOnly,
            IdRangeSet activeOnly,
            long passiveIncarnation,
            long activeIncarnation) {
        boolean isOneSided() {
            return (passiveIncarnation == 0) != (activeIncarnation == 0);
        }
    }

    final String name;
    private MessageId lastComparedId = MessageId.ZERO;

    /** The last message id to compare; {@link MessageId#LAST} until the first page is read. */
    private MessageId endId = MessageId.LAST;

    private long compared;
    private long different;
    private long missing;
    private long extra;
    private long skipped;
    private Finding finding = Finding.NONE;
    private @Nullable String reason;

    private IdRangeSet passiveOnly = new IdRangeSet();
    private IdRangeSet activeOnly = new IdRangeSet();

    /** The first page's result if it showed that only one of the clusters has the queue, otherwise null. */
    private @Nullable Difference oneSidedPage;

    QueueComparison(String name) {
        this.name = name;
    }

    boolean isFullyRead() {
        return lastComparedId.compareTo(endId) >= 0;
    }

    boolean hasSuspects() {
        return oneSidedPage != null || !passiveOnly.isEmpty() || !activeOnly.isEmpty();
    }

    /** Compares the next page of messages, and returns how many of them were found in only one cluster. */
    long readNext(PageReader reader) throws LinkException {
        Difference page = compare(reader, IdRangeSet.range(lastComparedId.next(), endId));
        if (page == null) {
            return 0;
        }
        if (endId.equals(MessageId.LAST)) {
            endId = page.last;
            oneSidedPage = page.isOneSided() ? page : null;
            if (page.passiveIncarnation == 0 && page.activeIncarnation == 0) {
                recordFinding(Finding.DELETED, "neither cluster has the queue");
            }
        }
        lastComparedId = page.to.min(endId);
        passiveOnly.addAll(page.passiveOnly);
        activeOnly.addAll(page.activeOnly);
        return page.passiveOnly.size() + page.activeOnly.size();
    }

    /** Rechecks the messages that were found in only one cluster, and keeps those for which that is still true. */
    void recheck(PageReader reader) throws LinkException {
        IdRangeSet remaining = passiveOnly.copy();
        remaining.addAll(activeOnly);
        long totalBeforeRecheck = remaining.size() + compared;
        IdRangeSet stillPassiveOnly = new IdRangeSet();
        IdRangeSet stillActiveOnly = new IdRangeSet();
        do {
            Difference page = compare(reader, remaining.copy());
            if (page == null) {
                return;
            }
            if (oneSidedPage != null
                    && (page.passiveIncarnation != oneSidedPage.passiveIncarnation
                            || page.activeIncarnation != oneSidedPage.activeIncarnation)) {
                oneSidedPage = null;
            }
            stillPassiveOnly.addAll(page.passiveOnly.intersection(passiveOnly));
            stillActiveOnly.addAll(page.activeOnly.intersection(activeOnly));
            remaining.removeRange(MessageId.ZERO, page.to);
        } while (!remaining.isEmpty());
        passiveOnly = stillPassiveOnly;
        activeOnly = stillActiveOnly;
        skipped += totalBeforeRecheck - compared - stillPassiveOnly.size() - stillActiveOnly.size();
    }

    /** Compares one page and updates the counts. If either cluster returns an error, gives up and returns null. */
    private @Nullable Difference compare(PageReader reader, IdRangeSet ids) throws LinkException {
        PagePair pages = reader.read(name, ids);
        if (!(pages.passive instanceof QueueCopyResponse.Checksums passivePage
                && pages.active instanceof QueueCopyResponse.Checksums activePage)) {
            recordFinding(
                    Finding.UNVERIFIED,
                    (pages.passive instanceof QueueCopyResponse.Checksums ? "in the active cluster " : "here ")
                            + (pages.active instanceof QueueCopyResponse.Refused refused
                                    ? refused.reason()
                                    : "its leader gives no checksums"));
            lastComparedId = endId;
            dropSuspects();
            return null;
        }
        MessageId to = passivePage.to().min(activePage.to());
        if (!ids.isEmpty() && to.compareTo(ids.first()) < 0) {
            throw new LinkException("malformed response from the other cluster: an empty page of checksums");
        }
        Map<MessageId, Long> passiveChecksums = new TreeMap<>();
        upTo(passivePage, to).forEach(checksum -> passiveChecksums.put(checksum.id(), checksum.checksum()));
        IdRangeSet missingIds = new IdRangeSet();
        for (QueueCopyResponse.MessageChecksum checksum : upTo(activePage, to)) {
            Long passiveChecksum = passiveChecksums.remove(checksum.id());
            if (passiveChecksum == null) {
                missingIds.add(checksum.id());
            } else {
                compared++;
                if (passiveChecksum != checksum.checksum()) {
                    different++;
                    recordFinding(Finding.DIFFERENT, "messages with the same id have other contents");
                }
            }
        }
        return new Difference(
                to,
                Collections.max(List.of(passivePage.last(), activePage.last())),
                IdRangeSet.of(passiveChecksums.keySet().toArray(MessageId[]::new)),
                missingIds,
                passivePage.incarnation(),
                activePage.incarnation());
    }

    private static List<QueueCopyResponse.MessageChecksum> upTo(QueueCopyResponse.Checksums page, MessageId to) {
        return page.checksums().stream()
                .filter(checksum -> checksum.id().compareTo(to) <= 0)
                .toList();
    }

    /** Reports the queue as lagging rather than different, because its mismatches may be changes still in flight. */
    void markBehind(String detail) {
        countSuspects(Finding.BEHIND, detail);
    }

    /** Reports the messages that are still found in only one cluster as real differences. */
    void confirmSuspects() {
        String description = oneSidedPage != null
                ? oneSidedPage.passiveIncarnation == 0
                        ? "the queue is missing here"
                        : "the active cluster does not have the queue"
                : activeOnly.isEmpty()
                        ? "the copy has messages that the active queue lacks"
                        : "the copy lacks messages";
        countSuspects(Finding.DIFFERENT, description);
    }

    private void countSuspects(Finding result, String detail) {
        if (hasSuspects()) {
            recordFinding(result, detail);
            missing += activeOnly.size();
            extra += passiveOnly.size();
            dropSuspects();
        }
    }

    private void dropSuspects() {
        passiveOnly = new IdRangeSet();
        activeOnly = new IdRangeSet();
        oneSidedPage = null;
    }

    private void recordFinding(Finding newFinding, String detail) {
        if (newFinding.compareTo(finding) > 0) {
            finding = newFinding;
            reason = detail.length() > MAX_REASON_LENGTH ? detail.substring(0, MAX_REASON_LENGTH) : detail;
        }
    }

    VerificationView.Queue toView() {
        String result = switch (finding) {
            case NONE ->
                !isFullyRead()
                        ? VerificationView.UNVERIFIED
                        : compared == 0 ? VerificationView.EMPTY : VerificationView.EQUAL;
            case DELETED -> VerificationView.DELETED;
            case BEHIND -> VerificationView.BEHIND;
            case UNVERIFIED -> VerificationView.UNVERIFIED;
            case DIFFERENT -> VerificationView.DIFFERENT;
        };
        return new VerificationView.Queue(name, result, compared, different, missing, extra, skipped, reason);
    }

    /** Encodes the comparison state as a cursor for the next step. No unresolved mismatches remain at this point. */
    String toCursor() {
        RecordWriter out = new RecordWriter();
        out.putByte(CURSOR_VERSION);
        out.putShortText(name);
        out.putId(lastComparedId);
        out.putId(endId);
        LongStream.of(compared, different, missing, extra, skipped).forEach(out::putVarint);
        out.putByte(finding.ordinal());
        out.putOptionalText(reason);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.finishWithChecksum());
    }

    static QueueComparison fromCursor(String cursor) throws LinkException {
        String error = "the cursor is not one that the last step has returned";
        try {
            if (cursor.length() > MAX_CURSOR_LENGTH) {
                throw new LinkException(error);
            }
            RecordReader in = RecordReader.ofChecksummed(Base64.getUrlDecoder().decode(cursor));
            if (in.getByte() != CURSOR_VERSION) {
                throw new LinkException(error);
            }
            QueueComparison comparison = new QueueComparison(in.getShortText());
            comparison.lastComparedId = in.getId();
            comparison.endId = in.getId();
            comparison.compared = in.getVarint();
            comparison.different = in.getVarint();
            comparison.missing = in.getVarint();
            comparison.extra = in.getVarint();
            comparison.skipped = in.getVarint();
            comparison.finding = in.getEnum(Finding.values());
            comparison.reason = in.getOptionalText();
            return comparison;
        } catch (IllegalArgumentException e) {
            throw new LinkException(error);
        }
    }
}
