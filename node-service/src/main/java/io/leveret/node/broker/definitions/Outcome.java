package io.leveret.node.broker.definitions;

import org.jspecify.annotations.Nullable;

/** The result of a change, which was either applied or refused. */
public record Outcome(Kind kind, @Nullable Refusal refusal) {
    public static final Outcome CREATED = new Outcome(Kind.CREATED, null);
    public static final Outcome UPDATED = new Outcome(Kind.UPDATED, null);
    public static final Outcome UNCHANGED = new Outcome(Kind.UNCHANGED, null);
    public static final Outcome DELETED = new Outcome(Kind.DELETED, null);

    public enum Kind {
        CREATED,
        UPDATED,
        /** The definitions were already in the requested state. */
        UNCHANGED,
        DELETED,
        /** The change was refused, and the definitions are unchanged. */
        REFUSED
    }

    /** The cause of a refusal. The reason is a message for the client, without the reply code's name. */
    public record Refusal(RefusalKind kind, String reason) {}

    /** The kind of a refusal. Each protocol translates it into its own codes. */
    public enum RefusalKind {
        NOT_FOUND,
        PRECONDITION_FAILED,
        ACCESS_REFUSED,
        RESOURCE_LOCKED,
        /** The command was based on outdated metadata, and must be recomputed. */
        STALE,
        /** No node is currently able to host the queue. */
        UNAVAILABLE
    }

    public static Outcome refused(RefusalKind kind, String reason) {
        return new Outcome(Kind.REFUSED, new Refusal(kind, reason));
    }

    public boolean isRefused() {
        return kind == Kind.REFUSED;
    }

    /** @throws IllegalStateException when the change was not refused */
    public Refusal requireRefusal() {
        if (refusal == null) {
            throw new IllegalStateException("not refused: " + kind);
        }
        return refusal;
    }
}
