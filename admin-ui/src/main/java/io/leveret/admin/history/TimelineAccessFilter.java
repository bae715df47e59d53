package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.security.Tag;
import io.leveret.model.timeline.TimelineEntry;
import java.util.Optional;
import java.util.Set;

/** Shows a user of the timeline what they may see in the HTTP API and the other pages. Pure. */
final class TimelineAccessFilter {
    /** The kinds of objects that every user of their virtual host may see. */
    private static final Set<String> UNRESTRICTED_KINDS =
            Set.of("queue", "exchange", "binding", "policy", "operator policy", "vhost", "vhost limit");

    private TimelineAccessFilter() {}

    /** The part of an entry that the user may see, if there is any. */
    static Optional<TimelineEntry> visiblePart(TimelineEntry entry, SignedInUser user) {
        if (user.isAdministrator()) {
            return Optional.of(entry);
        }
        if (!entry.queues().isEmpty()) {
            return Optional.of(entry.within(user::maySee))
                    .filter(part -> !part.queues().isEmpty());
        }
        return Optional.of(entry).filter(candidate -> maySee(candidate, user));
    }

    private static boolean maySee(TimelineEntry entry, SignedInUser user) {
        if (entry.topic().equals(TimelineEntry.CLUSTER)) {
            return user.has(Tag.MONITORING);
        }
        String kind = entry.action().kind();
        String vhost = entry.action().vhost();
        return !vhost.isEmpty()
                && user.maySee(vhost)
                && (UNRESTRICTED_KINDS.contains(kind) || (kind.endsWith(" parameter") && user.has(Tag.POLICYMAKER)));
    }
}
