package io.leveret.admin.history;

import io.leveret.admin.web.text.Json;
import io.leveret.model.PasswordRedactor;
import io.leveret.model.timeline.QueueSet;
import io.leveret.model.timeline.TimelineEntry;
import io.leveret.model.timeline.Topics;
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

/** A row of the change history. It starts as a local record, and is replaced by the cluster's timeline entry. */
@Entity
@Table(name = "change_made")
public class Change {
    /** The {@code topic} of changes that were recorded only locally, and have no entry in the cluster's timeline. */
    static final String LOCAL = "local";

    /** The result of a change. A row remains {@code STARTED} if the admin stopped before the change completed. */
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

    /** The id of the timeline entry. This and {@code topic} are null in rows written by release 1.0.0. */
    @Column(name = "entry_id")
    private @Nullable String entryId;

    private @Nullable String topic;

    @Column(nullable = false)
    private String node = "";

    @Column(name = "queues_json")
    private @Nullable String queues;

    /** The sort key, from {@link TimelineEntry#order}. */
    @Column(name = "listed_at", nullable = false)
    private Instant listedAt = Instant.EPOCH;

    /** Required by JPA. */
    protected Change() {}

    Change(
            String entryId,
            Instant madeAt,
            String userName,
            String via,
            TimelineEntry.Action action,
            @Nullable String before) {
        this.entryId = entryId;
        this.topic = LOCAL;
        this.madeAt = madeAt;
        this.listedAt = madeAt;
        this.userName = userName;
        this.via = via;
        this.before = before;
        setAction(action);
        assignTopic();
    }

    private void setAction(TimelineEntry.Action action) {
        verb = action.verb();
        kind = action.kind();
        vhost = action.vhost();
        name = action.name();
    }

    /** Overwrites this row with the contents of a timeline entry. */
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

    /** Whether the entry should replace this row. If several nodes recorded it, the earliest version wins. */
    boolean isSupersededBy(TimelineEntry entry) {
        return topic != null && (!isImported() || entry.order() < listedAt.toEpochMilli());
    }

    /** Whether the entry describes the same request. The object kind is ignored, as release 1.0.0 used other names. */
    boolean isSameRequest(TimelineEntry entry) {
        TimelineEntry.Action action = entry.action();
        return userName.equals(entry.author().user())
                && verb.equals(action.verb())
                && name.equals(action.name())
                && (vhost.equals(action.vhost()) || action.vhost().isEmpty());
    }

    /** Links a row written by release 1.0.0 to the timeline entry for the same request. */
    Change linkTo(TimelineEntry entry) {
        entryId = entry.id();
        return this;
    }

    TimelineEntry toEntry() {
        return new TimelineEntry(
                entryId(),
                listedAt.toEpochMilli(),
                madeAt.toEpochMilli(),
                topic(),
                new TimelineEntry.Author(userName, via, node),
                new TimelineEntry.Action(verb, kind, vhost, name),
                new TimelineEntry.Result(
                        outcome.name().toLowerCase(Locale.ROOT),
                        reason == null ? null : PasswordRedactor.NOT_STORED.redact(reason),
                        before,
                        after),
                queues == null ? List.of() : List.of(Json.fromTree(Json.parse(queues), QueueSet[].class)));
    }

    /** Returns the timeline entry's id, or the row id if there is none. */
    String entryId() {
        return entryId == null ? String.valueOf(id) : entryId;
    }

    void complete(Outcome newOutcome, @Nullable String newReason, @Nullable String stateAfter) {
        outcome = newOutcome;
        reason = newReason;
        after = stateAfter;
        assignTopic();
    }

    private void assignTopic() {
        topic = Topics.of(toEntry());
    }

    String topic() {
        return Objects.requireNonNullElse(topic, LOCAL);
    }

    Instant listedAt() {
        return listedAt;
    }

    public @Nullable Long id() {
        return id;
    }

    public Instant madeAt() {
        return madeAt;
    }

    public String verb() {
        return verb;
    }

    public String kind() {
        return kind;
    }

    public String name() {
        return name;
    }
}
