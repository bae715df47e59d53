package io.leveret.admin.history;

import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.Tag;
import io.leveret.model.timeline.TimelineEntry;
import java.util.Optional;
import java.util.Set;

/** Restricts timeline entries to what the user may also see in the HTTP API and on other pages. Deterministic. */
final class TimelineAccessFilter {
    /** Object kinds that are visible to every user with access to their vhost. */
    private static final Set<String> UNRESTRICTED_KINDS =
            Set.of("queue", "exchange", "binding", "policy", "operator policy", "vhost", "vhost limit");

    private TimelineAccessFilter() {}

    /** Returns the part of an entry that the user may see, or empty if there is none. */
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
        return maySeeObject(entry.action().kind(), entry.action().vhost(), user);
    }

    /** Whether the user may see the requests about an object. */
    static boolean maySeeObject(String kind, String vhost, SignedInUser user) {
        boolean isVisibleKind =
                UNRESTRICTED_KINDS.contains(kind) || (kind.endsWith(" parameter") && user.has(Tag.POLICYMAKER));
        return user.isAdministrator() || (isVisibleKind && !vhost.isEmpty() && user.maySee(vhost));
    }
}
