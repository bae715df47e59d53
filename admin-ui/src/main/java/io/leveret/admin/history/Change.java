package io.leveret.admin.history;

import io.leveret.admin.cluster.Mutation;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A change made through this admin: user, time, action, and the object before and after it as JSON. */
@Entity
@Table(name = "change_made")
public class Change {
    private static final int VERB_CHARS_MAX = 100;
    private static final int KIND_CHARS_MAX = 100;
    private static final int VHOST_CHARS_MAX = 255;
    private static final int NAME_CHARS_MAX = 2_000;

    /** The result. A change that stays {@code STARTED} was interrupted by the end of the admin. */
    public enum Outcome {
        STARTED,
        DONE,
        REFUSED,
        UNAVAILABLE,
        UNKNOWN
    }

    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    private @Nullable Long id;

    @Column(name = "made_at", nullable = false)
    private Instant madeAt = Instant.EPOCH;

    @Column(name = "user_name", nullable = false)
    private String userName = "";

    @Column(nullable = false)
    private String via = "";

    @Column(nullable = false)
    private String verb = "";

    @Column(nullable = false)
    private String kind = "";

    @Column(nullable = false)
    private String vhost = "";

    @Column(nullable = false)
    private String name = "";

    @Column(name = "before_json")
    private @Nullable String before;

    @Column(name = "after_json")
    private @Nullable String after;

    @Column(nullable = false)
    @Enumerated(EnumType.STRING)
    private Outcome outcome = Outcome.STARTED;

    private @Nullable String reason;

    /** Used by JPA. */
    protected Change() {}

    Change(Instant madeAt, String userName, String via, Mutation mutation, @Nullable String before) {
        this.madeAt = madeAt;
        this.userName = userName;
        this.via = via;
        this.verb = cut(mutation.verb(), VERB_CHARS_MAX);
        this.kind = cut(mutation.subject().kind(), KIND_CHARS_MAX);
        this.vhost = cut(mutation.subject().vhost(), VHOST_CHARS_MAX);
        this.name = cut(mutation.subject().name(), NAME_CHARS_MAX);
        this.before = before;
    }

    /** A name that is too long for its column must not keep a change out of the history. */
    private static String cut(String text, int charsMax) {
        return text.length() > charsMax ? text.substring(0, charsMax) : text;
    }

    void ended(Outcome how, @Nullable String why, @Nullable String afterwards) {
        outcome = how;
        reason = why;
        after = afterwards;
    }

    public @Nullable Long id() {
        return id;
    }

    public Instant madeAt() {
        return madeAt;
    }

    public String userName() {
        return userName;
    }

    public String via() {
        return via;
    }

    public String verb() {
        return verb;
    }

    public String kind() {
        return kind;
    }

    public String vhost() {
        return vhost;
    }

    public String name() {
        return name;
    }

    public @Nullable String before() {
        return before;
    }

    public @Nullable String after() {
        return after;
    }

    public Outcome outcome() {
        return outcome;
    }

    public @Nullable String reason() {
        return reason;
    }
}
