package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to move or delete messages of a queue. Without {@code ids} and {@code filter}, it takes the ready messages.
 *
 * @param action one of {@link #ACTIONS}. A requeue returns each dead letter to its source queue
 * @param destination a queue of the same vhost
 * @param count the maximum number of messages to move; null for all that qualify at the start
 * @param ids the ids of up to {@link #MAX_IDS} messages, from the message browser. An explicit null is refused
 * @param filter selects the messages by their content or state
 * @param rate the maximum number of messages per second
 * @param isDryRun whether the move only counts what it would do
 * @param lastId the id of the newest message that the filter may select. A dry run reports it
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MoveRequest(
        String action,
        @Nullable String destination,
        @Nullable Integer count,
        @Nullable List<String> ids,
        @Nullable MessageFilter filter,
        @Nullable Integer rate,
        @JsonProperty("dry_run") boolean isDryRun,
        @JsonProperty("last_id") @Nullable String lastId) {
    /** Moves the messages to the destination unchanged. */
    public static final String MOVE = "move";
    /** Dead-letters the messages with an {@code x-death} entry, to the destination if given or else the queue's DLX. */
    public static final String DEAD_LETTER = "dead_letter";
    /** Returns each dead letter to the queue from which it was last dead-lettered. */
    public static final String REQUEUE = "requeue";
    /** Removes the messages without dead-lettering them. */
    public static final String DELETE = "delete";

    public static final List<String> ACTIONS = List.of(MOVE, DEAD_LETTER, REQUEUE, DELETE);
    public static final int MAX_IDS = 1_000;

    private static final List<String> EXTENDED_FIELDS = List.of("ids", "filter", "rate", "dry_run", "last_id");
    private static final List<String> FIELDS =
            List.of("action", "destination", "count", "ids", "filter", "rate", "dry_run", "last_id");

    /** Creates a request for the ready messages. */
    public MoveRequest(String action, @Nullable String destination, @Nullable Integer count) {
        this(action, destination, count, null, null, null, false);
    }

    /** Creates a request whose filter covers all messages that the queue has when the move starts. */
    public MoveRequest(
            String action,
            @Nullable String destination,
            @Nullable Integer count,
            @Nullable List<String> ids,
            @Nullable MessageFilter filter,
            @Nullable Integer rate,
            boolean isDryRun) {
        this(action, destination, count, ids, filter, rate, isDryRun, null);
    }

    public MoveRequest withLastId(String id) {
        return new MoveRequest(action, destination, count, ids, filter, rate, isDryRun, id);
    }

    /**
     * Checks the fields of a JSON request. One that deletes, or has a field that release 1.1.0 lacks, must have no
     * unknown field and no null selection, because a typo would otherwise select every message.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    public static void checkFields(Map<String, ? extends @Nullable Object> fields) {
        boolean isStrict =
                DELETE.equals(fields.get("action")) || EXTENDED_FIELDS.stream().anyMatch(fields::containsKey);
        if (isStrict && !FIELDS.containsAll(fields.keySet())) {
            throw new IllegalArgumentException("the move has an unknown field. Use " + String.join(", ", FIELDS));
        }
        for (String key : List.of("ids", "filter", "dry_run")) {
            if (fields.containsKey(key) && fields.get(key) == null) {
                throw new IllegalArgumentException("'" + key + "' must not be null");
            }
        }
    }

    /** Whether messages are chosen by id or filter, rather than taken from the head of the queue. */
    @JsonIgnore
    public boolean isSelective() {
        return ids != null || filter != null;
    }

    /**
     * Returns the end of the control API path for this request. Release 1.1.0 would ignore the newer fields and move
     * every message, so a request that has them takes a path that only later releases know.
     */
    public String controlRoute() {
        return isSelective() || rate != null || isDryRun || DELETE.equals(action) ? "extended-moves" : "moves";
    }
}
