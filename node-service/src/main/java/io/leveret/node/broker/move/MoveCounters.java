package io.leveret.node.broker.move;

import io.leveret.model.control.MoveRequest;
import io.leveret.model.view.MoveView;
import io.leveret.node.broker.queue.QueueHandle;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The figures of a move. Its executor writes them, and any thread reads the last {@link #view}. */
final class MoveCounters {
    /** Headers name the queues, so there may be as many as messages. Further ones are counted together. */
    private static final int LINES_MAX = 50;

    private final String id;
    private final String node;
    private final MoveRequest request;
    private final long startedAtMillis;
    private final long ready;
    private final long total;
    private final Map<String, Long> destinations = new TreeMap<>();
    private final Map<String, Long> kept = new TreeMap<>();
    private long moved;
    private volatile MoveView view;

    /** @param ready the messages that are ready at the start */
    MoveCounters(String id, String node, MoveRequest request, long startedAtMillis, long ready) {
        this.id = id;
        this.node = node;
        this.request = request;
        this.startedAtMillis = startedAtMillis;
        this.ready = ready;
        Integer count = request.count();
        this.total = count == null ? ready : Math.min(count, ready);
        show(MoveView.RUNNING, null);
    }

    /** How many messages may still be taken. No more are taken than were ready, so a move ends although its queue refills. */
    long left() {
        long staying = kept.values().stream().mapToLong(Long::longValue).sum();
        return Math.min(total - moved, ready - moved - staying);
    }

    void moved(List<QueueHandle> queues) {
        moved++;
        queues.forEach(each -> count(destinations, each.name().value()));
    }

    void kept(String reason) {
        count(kept, reason);
    }

    /** A new leader delivers the kept messages again, and they must not count twice. */
    void forgetKept() {
        kept.clear();
    }

    private static void count(Map<String, Long> lines, String line) {
        lines.merge(lines.size() < LINES_MAX || lines.containsKey(line) ? line : "(others)", 1L, Long::sum);
    }

    /** Makes the present figures visible. */
    void show(String state, @Nullable String reason) {
        view = new MoveView(
                id,
                node,
                request,
                startedAtMillis,
                state,
                reason,
                total,
                moved,
                new TreeMap<>(destinations),
                new TreeMap<>(kept));
    }

    MoveView view() {
        return view;
    }
}
