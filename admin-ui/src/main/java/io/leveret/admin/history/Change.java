package io.leveret.admin.history;

import io.leveret.admin.cluster.Mutation;
import io.leveret.admin.web.text.Json;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A row of the history: the copy of an entry of the timeline, or this admin's own record of a change that it has sent. The latter
 * stays if no node recorded the change.
 */
@Entity
@Table(name = "change_made")
public class Change {
    /** The topic of the rows that only this admin has. */
    static final String LOCAL = "local";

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

    /** Null in the rows of release 1.0.0, as is the topic. */
    @Column(name = "entry_id")
    private @Nullable String entryId;

    private @Nullable String topic;

    @Column(nullable = false)
    private String node = "";

    @Column(name = "queues_json")
    private @Nullable String queues;

    /** {@link TimelineEntry#order}. */
    @Column(name = "listed_at", nullable = false)
    private Instant listedAt = Instant.EPOCH;

    /** Also used by JPA. */
    protected Change() {}

    Change(String entryId, Instant madeAt, String userName, String via, Mutation mutation, @Nullable String before) {
        this.entryId = entryId;
        this.topic = LOCAL;
        this.madeAt = madeAt;
        this.listedAt = madeAt;
        this.userName = userName;
        this.via = via;
        this.before = before;
        Mutation.Subject subject = mutation.subject();
        setAction(new TimelineEntry.Action(mutation.verb(), subject.kind(), subject.vhost(), subject.name()));
    }

    private void setAction(TimelineEntry.Action action) {
        verb = action.verb();
        kind = action.kind();
        vhost = action.vhost();
        name = action.name();
    }

    /** Makes this row the copy of an entry. */
    Change copyFrom(TimelineEntry entry) {
        entryId = entry.id();
        topic = entry.topic();
        madeAt = Instant.ofEpochMilli(entry.time());
        listedAt = Instant.ofEpochMilli(entry.order());
        userName = entry.author().user();
        via = entry.author().via();
        node = entry.author().node();
        setAction(entry.action());
        before = entry.result().before();
        queues = entry.queues().isEmpty() ? null : Json.serialize(entry.queues());
        Outcome parsedOutcome = Stream.of(Outcome.values())
                .filter(outcome ->
                        outcome.name().equalsIgnoreCase(entry.result().outcome()))
                .findAny()
                .orElse(Outcome.UNKNOWN);
        complete(parsedOutcome, entry.result().reason(), entry.result().after());
        return this;
    }

    boolean isImported() {
        return !node.isEmpty();
    }

    /** Of the versions that several nodes have recorded, the one that sorts first stays. */
    boolean isSupersededBy(TimelineEntry entry) {
        return topic != null && (!isImported() || entry.order() < listedAt.toEpochMilli());
    }

    /** The kind is left out, because the pages of release 1.0.0 have other words for some. */
    boolean isSameRequest(TimelineEntry entry) {
        TimelineEntry.Action action = entry.action();
        return userName.equals(entry.author().user())
                && verb.equals(action.verb())
                && name.equals(action.name())
                && (vhost.equals(action.vhost()) || action.vhost().isEmpty());
    }

    /** Gives a row of release 1.0.0 the id of the entry for the same request. */
    Change linkTo(TimelineEntry entry) {
        entryId = entry.id();
        return this;
    }

    TimelineEntry toEntry() {
        return new TimelineEntry(
                entryId(),
                listedAt.toEpochMilli(),
                madeAt.toEpochMilli(),
                Objects.requireNonNullElse(topic, LOCAL),
                new TimelineEntry.Author(userName, via, node),
                new TimelineEntry.Action(verb, kind, vhost, name),
                new TimelineEntry.Result(
                        outcome.name().toLowerCase(Locale.ROOT),
                        reason == null ? null : PasswordRedactor.redact(reason),
                        before,
                        after),
                queues == null ? List.of() : List.of(Json.fromTree(Json.parse(queues), QueueSet[].class)));
    }

    /** The id in the timeline, or else the number of the row. */
    String entryId() {
        return entryId == null ? String.valueOf(id) : entryId;
    }

    void complete(Outcome newOutcome, @Nullable String newReason, @Nullable String stateAfter) {
        outcome = newOutcome;
        reason = newReason;
        after = stateAfter;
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
