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
 * The comparison of one queue by a {@link CopyVerifier}. It covers the messages that either side had at its first page. A
 * message or a queue that only one side has is a <i>suspect</i>, because replication may just be carrying the change. Pure; one
 * thread.
 */
final class QueueComparison {
    private static final int CURSOR_VERSION = 1;
    private static final int CURSOR_CHARS_MAX = 8192;
    private static final int REASON_CHARS_MAX = 500;

    /** The answers of the passive and the active leader. If the first has refused, both are its refusal. */
    record PagePair(QueueCopyResponse here, QueueCopyResponse there) {}

    /** Asks both sides for the oldest messages among the ids. */
    @FunctionalInterface
    interface PageReader {
        PagePair read(String queue, IdRangeSet ids) throws LinkException;
    }

    /** What was found, the worst last. */
    private enum Finding {
        NONE,
        DELETED,
        BEHIND,
        UNVERIFIED,
        DIFFERENT
    }

    /** The ids of a page that one side has alone. The incarnation of a queue is 0 where it does not exist. */
    private record Difference(
            MessageId to, MessageId last, IdRangeSet onlyHere, IdRangeSet onlyThere, long here, long there) {
        boolean isOfOneSide() {
            return (here == 0) != (there == 0);
        }
    }

    final String name;
    private MessageId after = MessageId.ZERO;

    /** {@link MessageId#LAST} before the first page. */
    private MessageId end = MessageId.LAST;

    private long compared;
    private long different;
    private long missing;
    private long extra;
    private long skipped;
    private Finding finding = Finding.NONE;
    private @Nullable String reason;

    private IdRangeSet onlyHere = new IdRangeSet();
    private IdRangeSet onlyThere = new IdRangeSet();

    /** The page that has found the queue on one side only. */
    private @Nullable Difference oneSided;

    QueueComparison(String name) {
        this.name = name;
    }

    boolean isRead() {
        return after.compareTo(end) >= 0;
    }

    boolean hasSuspects() {
        return oneSided != null || !onlyHere.isEmpty() || !onlyThere.isEmpty();
    }

    /** Compares the next page. @return the number of new suspects */
    long readNext(PageReader reader) throws LinkException {
        Difference page = compare(reader, IdRangeSet.range(after.next(), end));
        if (page == null) {
            return 0;
        }
        if (end.equals(MessageId.LAST)) {
            end = page.last;
            oneSided = page.isOfOneSide() ? page : null;
            if (page.here == 0 && page.there == 0) {
                find(Finding.DELETED, "neither cluster has the queue");
            }
        }
        after = page.to.min(end);
        onlyHere.addAll(page.onlyHere);
        onlyThere.addAll(page.onlyThere);
        return page.onlyHere.size() + page.onlyThere.size();
    }

    /** Reads the suspects again, and keeps those that are still on the same side alone. */
    void recheck(PageReader reader) throws LinkException {
        IdRangeSet left = onlyHere.copy();
        left.addAll(onlyThere);
        long open = left.size() + compared;
        IdRangeSet stillHere = new IdRangeSet();
        IdRangeSet stillThere = new IdRangeSet();
        do {
            Difference page = compare(reader, left.copy());
            if (page == null) {
                return;
            }
            if (oneSided != null && (page.here != oneSided.here || page.there != oneSided.there)) {
                oneSided = null;
            }
            stillHere.addAll(page.onlyHere.intersection(onlyHere));
            stillThere.addAll(page.onlyThere.intersection(onlyThere));
            left.removeRange(MessageId.ZERO, page.to);
        } while (!left.isEmpty());
        onlyHere = stillHere;
        onlyThere = stillThere;
        skipped += open - compared - stillHere.size() - stillThere.size();
    }

    /** Counts the messages that both sides have. Null if a leader has refused, which ends the comparison. */
    private @Nullable Difference compare(PageReader reader, IdRangeSet ids) throws LinkException {
        PagePair pages = reader.read(name, ids);
        if (!(pages.here instanceof QueueCopyResponse.Checksums here
                && pages.there instanceof QueueCopyResponse.Checksums there)) {
            find(
                    Finding.UNVERIFIED,
                    (pages.here instanceof QueueCopyResponse.Checksums ? "in the active cluster " : "here ")
                            + (pages.there instanceof QueueCopyResponse.Refused refused
                                    ? refused.reason()
                                    : "its leader gives no checksums"));
            after = end;
            dropSuspects();
            return null;
        }
        MessageId to = here.to().min(there.to());
        if (!ids.isEmpty() && to.compareTo(ids.first()) < 0) {
            throw new LinkException("malformed response from the other cluster: an empty page of checksums");
        }
        Map<MessageId, Long> copies = new TreeMap<>();
        within(here, to).forEach(each -> copies.put(each.id(), each.checksum()));
        IdRangeSet lacking = new IdRangeSet();
        for (QueueCopyResponse.MessageChecksum each : within(there, to)) {
            Long copy = copies.remove(each.id());
            if (copy == null) {
                lacking.add(each.id());
            } else {
                compared++;
                if (copy != each.checksum()) {
                    different++;
                    find(Finding.DIFFERENT, "messages with the same id have other contents");
                }
            }
        }
        return new Difference(
                to,
                Collections.max(List.of(here.last(), there.last())),
                IdRangeSet.of(copies.keySet().toArray(MessageId[]::new)),
                lacking,
                here.incarnation(),
                there.incarnation());
    }

    private static List<QueueCopyResponse.MessageChecksum> within(QueueCopyResponse.Checksums page, MessageId to) {
        return page.sums().stream().filter(each -> each.id().compareTo(to) <= 0).toList();
    }

    /** The link has not caught up, so the suspects may still be on their way. */
    void giveUp(String why) {
        countSuspects(Finding.BEHIND, why);
    }

    /** The suspects that are left are differences. */
    void confirm() {
        String what = oneSided != null
                ? oneSided.here == 0 ? "the queue is missing here" : "the active cluster does not have the queue"
                : onlyThere.isEmpty() ? "the copy has messages that the active queue lacks" : "the copy lacks messages";
        countSuspects(Finding.DIFFERENT, what);
    }

    private void countSuspects(Finding as, String why) {
        if (hasSuspects()) {
            find(as, why);
            missing += onlyThere.size();
            extra += onlyHere.size();
            dropSuspects();
        }
    }

    private void dropSuspects() {
        onlyHere = new IdRangeSet();
        onlyThere = new IdRangeSet();
        oneSided = null;
    }

    private void find(Finding next, String why) {
        if (next.compareTo(finding) > 0) {
            finding = next;
            reason = why.length() > REASON_CHARS_MAX ? why.substring(0, REASON_CHARS_MAX) : why;
        }
    }

    VerificationView.Queue view() {
        String result = switch (finding) {
            case NONE ->
                !isRead()
                        ? VerificationView.UNVERIFIED
                        : compared == 0 ? VerificationView.EMPTY : VerificationView.EQUAL;
            case DELETED -> VerificationView.DELETED;
            case BEHIND -> VerificationView.BEHIND;
            case UNVERIFIED -> VerificationView.UNVERIFIED;
            case DIFFERENT -> VerificationView.DIFFERENT;
        };
        return new VerificationView.Queue(name, result, compared, different, missing, extra, skipped, reason);
    }

    /** All but the suspects, of which none is left after a step. */
    String cursor() {
        RecordWriter out = new RecordWriter();
        out.putByte(CURSOR_VERSION);
        out.putShortText(name);
        out.putId(after);
        out.putId(end);
        LongStream.of(compared, different, missing, extra, skipped).forEach(out::putVar);
        out.putByte(finding.ordinal());
        out.putOptionalText(reason);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.sealed());
    }

    static QueueComparison ofCursor(String cursor) throws LinkException {
        String invalid = "the cursor is not one that the last step has returned";
        try {
            if (cursor.length() > CURSOR_CHARS_MAX) {
                throw new LinkException(invalid);
            }
            RecordReader in = RecordReader.ofSealed(Base64.getUrlDecoder().decode(cursor));
            if (in.getByte() != CURSOR_VERSION) {
                throw new LinkException(invalid);
            }
            QueueComparison check = new QueueComparison(in.getShortText());
            check.after = in.getId();
            check.end = in.getId();
            check.compared = in.getVar();
            check.different = in.getVar();
            check.missing = in.getVar();
            check.extra = in.getVar();
            check.skipped = in.getVar();
            check.finding = in.getConstant(Finding.values());
            check.reason = in.getOptionalText();
            return check;
        } catch (IllegalArgumentException e) {
            throw new LinkException(invalid);
        }
    }
}
