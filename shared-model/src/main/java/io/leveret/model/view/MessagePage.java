package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of one request of the message browser. A request is limited in time and bytes, so a page may be short or
 * empty although more messages match.
 *
 * @param messages the matching messages, oldest first
 * @param matched the number of matches in this request, whether or not they are returned
 * @param groups the matches by dead-letter reason and source queue, largest first
 * @param scanned the number of messages that this request examined
 * @param unreadable the number of examined messages that could not be read from disk
 * @param position the number of messages in the queue up to where this request ended
 * @param total the number of messages in the queue, up to {@code until}
 * @param next the value of {@code after} for the next request; absent at the end
 * @param until the id at which reading ends, so that it ends even while publishing continues
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record MessagePage(
        List<BrowsedMessage> messages,
        long matched,
        List<Group> groups,
        long scanned,
        long unreadable,
        long position,
        long total,
        @Nullable String next,
        String until) {
    private static final int MAX_GROUPS = 100;
    private static final Group OTHERS = new Group("(others)", null, 0);

    /**
     * Messages with the same dead-letter reason and source queue.
     *
     * @param reason why they were dead-lettered; absent if they are not dead letters
     * @param sourceQueue the queue that dead-lettered them, if any
     * @param count the number of messages
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Group(
            @Nullable String reason,
            @JsonProperty("source_queue") @Nullable String sourceQueue,
            long count) {
        private Group withCount(long newCount) {
            return new Group(reason, sourceQueue, newCount);
        }
    }

    /** Adds up two lists of groups, largest first. Any beyond the first 100 are counted as "(others)". */
    public static List<Group> mergeGroups(List<Group> first, List<Group> second) {
        Map<Group, Long> counts = new LinkedHashMap<>();
        Stream.concat(first.stream(), second.stream()).forEach(group -> {
            Group key = group.withCount(0);
            counts.merge(counts.size() < MAX_GROUPS || counts.containsKey(key) ? key : OTHERS, group.count, Long::sum);
        });
        return counts.entrySet().stream()
                .map(entry -> entry.getKey().withCount(entry.getValue()))
                .sorted(Comparator.comparingLong(Group::count).reversed())
                .toList();
    }
}
