package io.leveret.node.broker.definitions;

import io.leveret.model.VhostName;
import io.leveret.model.view.DiagnosisKind;
import io.leveret.model.view.SilenceKind;
import io.leveret.node.broker.message.RecordReader;
import io.leveret.node.broker.message.RecordWriter;
import java.util.Comparator;

/**
 * An operator's statement that a kind of diagnosis is expected. It is deleted with its queue or exchange. The times are
 * in milliseconds since the epoch. An expired silence stays stored until its vhost reaches the limit.
 */
public record Silence(Key key, long sinceMillis, long untilMillis, String note) {
    public static final long PERMANENT = Long.MAX_VALUE;

    /** The identity of a silence. The kind is the word of a {@link SilenceKind}, so that later releases can add some. */
    public record Key(VhostName vhost, boolean isExchange, String name, String kind) implements Comparable<Key> {
        private static final Comparator<Key> ORDER = Comparator.comparing(Key::vhost)
                .thenComparing(Key::isExchange)
                .thenComparing(Key::name)
                .thenComparing(Key::kind);

        public static Key of(VhostName vhost, String name, SilenceKind kind) {
            return new Key(vhost, kind.diagnosis() == DiagnosisKind.UNROUTABLE, name, kind.word());
        }

        /** Returns "queue" or "exchange". */
        public String type() {
            return isExchange ? "exchange" : "queue";
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }

        void write(RecordWriter out) {
            out.putText(vhost.value());
            out.putFlag(isExchange);
            out.putText(name);
            out.putText(kind);
        }

        static Key read(RecordReader in) {
            return new Key(new VhostName(in.getText()), in.getFlag(), in.getText(), in.getText());
        }
    }

    public boolean isActive(long nowMillis) {
        return nowMillis < untilMillis;
    }

    void write(RecordWriter out) {
        key.write(out);
        out.putFixedLong(sinceMillis);
        out.putFixedLong(untilMillis);
        out.putText(note);
    }

    static Silence read(RecordReader in) {
        return new Silence(Key.read(in), in.getFixedLong(), in.getFixedLong(), in.getText());
    }
}
