package io.leveret.admin.web.page;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.StandbyView;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tells the user on every page that vhosts are copies of another cluster's. {@code kind} is a CSS class. */
public record PassiveNotice(String kind, String title, String text) {
    private static final int MAX_NAMED_VHOSTS = 3;

    /**
     * Returns the notice, or null if none of the visible vhosts is passive.
     *
     * @param allVhosts the vhosts of the cluster, including those that the user may not see
     */
    static @Nullable PassiveNotice of(
            List<StandbyView> replicated, List<String> allVhosts, Predicate<String> isVisible) {
        List<StandbyView> passive = replicated.stream()
                .filter(view -> view.role().equals(StandbyView.PASSIVE))
                .toList();
        boolean isWholeCluster = !passive.isEmpty() && passive.size() >= allVhosts.size();
        List<StandbyView> shown = passive.stream()
                .filter(view -> isWholeCluster || isVisible.test(view.vhost()))
                .toList();
        if (shown.isEmpty()) {
            return null;
        }
        boolean isFailing = shown.stream()
                .map(StandbyView::link)
                .anyMatch(link -> link != null && link.state().equals(StandbyView.Link.TERMINATED));
        return new PassiveNotice(
                isFailing ? "bad" : "busy",
                isWholeCluster ? "This cluster is passive." : describe(shown),
                isFailing ? "Replication from the active cluster is failing." : "Clients must use the active cluster.");
    }

    private static String describe(List<StandbyView> passive) {
        if (passive.size() > MAX_NAMED_VHOSTS) {
            return Formats.count(passive.size(), "virtual host") + " are passive.";
        }
        String names = passive.stream().map(StandbyView::vhost).collect(Collectors.joining(", "));
        return passive.size() == 1
                ? "Virtual host " + names + " is passive."
                : "Virtual hosts " + names + " are passive.";
    }
}
