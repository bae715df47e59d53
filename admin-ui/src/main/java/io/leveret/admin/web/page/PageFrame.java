package io.leveret.admin.web.page;

import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.Tag;
import io.leveret.model.control.QueueGroup;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The model for the top bar, menus and footer of every page. Cluster data is loaded lazily. Not thread-safe. */
public final class PageFrame {
    public static final List<Integer> INTERVALS = List.of(5, 30, 0);

    private final SignedInUser user;
    private final String selectedVhost;
    private final int refreshSeconds;
    private final Instant now;
    private final PageQuery query;
    private final Supplier<StatusBar> barLoader;
    private final Supplier<List<String>> missingNodes;
    private @Nullable StatusBar bar;

    /** Creates the model. An empty {@code selectedVhost} means all, and a {@code refreshSeconds} of 0 means never. */
    PageFrame(
            SignedInUser user,
            String selectedVhost,
            int refreshSeconds,
            Instant now,
            PageQuery query,
            Supplier<StatusBar> barLoader,
            Supplier<List<String>> missingNodes) {
        this.user = user;
        this.selectedVhost = selectedVhost;
        this.refreshSeconds = refreshSeconds;
        this.now = now;
        this.query = query;
        this.barLoader = barLoader;
        this.missingNodes = missingNodes;
    }

    /** The cluster state for the top bar and footer, with the problems and the vhosts the user may select. */
    record StatusBar(
            String clusterName,
            ClusterState cluster,
            ProblemSummary problems,
            @Nullable PassiveNotice passive,
            List<String> vhosts,
            String answeredBy,
            String version) {}

    /** Returns the data for the status bar, which is loaded from the cluster on the first call. */
    StatusBar bar() {
        StatusBar cached = bar;
        if (cached == null) {
            cached = barLoader.get();
            bar = cached;
        }
        return cached;
    }

    public SignedInUser user() {
        return user;
    }

    public String clusterName() {
        return bar().clusterName();
    }

    /** Returns the state of the nodes. The status bar and the page content share this snapshot. */
    public ClusterState cluster() {
        return bar().cluster();
    }

    /** Returns the problems of all vhosts that the user may see, whichever is selected. */
    public ProblemSummary problems() {
        return bar().problems();
    }

    public Pill health() {
        return problems().pill(cluster());
    }

    public @Nullable PassiveNotice passive() {
        return bar().passive();
    }

    /** Names the nodes that are down or did not respond to a query for this page. Empty if there are none. */
    public String missingNodes() {
        return Stream.concat(cluster().down().stream(), missingNodes.get().stream())
                .distinct()
                .sorted()
                .map(cluster()::shortName)
                .collect(Collectors.joining(", "));
    }

    public List<String> vhosts() {
        return bar().vhosts();
    }

    /** Returns the selected vhost, or an empty string for all vhosts. */
    public String vhost() {
        return vhosts().contains(selectedVhost) ? selectedVhost : "";
    }

    public int every() {
        return refreshSeconds;
    }

    public String answeredBy() {
        return bar().answeredBy();
    }

    public String version() {
        return bar().version();
    }

    public String asOf() {
        return Formats.time(now);
    }

    public Instant now() {
        return now;
    }

    public PageQuery query() {
        return query;
    }

    public List<Integer> intervals() {
        return INTERVALS;
    }

    public boolean isMonitoring() {
        return user.has(Tag.MONITORING);
    }

    public boolean isPolicymaker() {
        return user.has(Tag.POLICYMAKER);
    }

    public boolean isAdministrator() {
        return user.isAdministrator();
    }

    /** Whether objects of the given vhost are displayed: the user may see it, and it is selected or all vhosts are. */
    public boolean shows(String objectVhost) {
        return user.maySee(objectVhost) && (vhost().isEmpty() || vhost().equals(objectVhost));
    }

    /** Assesses how well the queues in the displayed vhosts would survive a node failure. */
    public List<QueueSafety> assessSafety(List<QueueGroup> groups) {
        return groups.stream()
                .filter(group -> shows(group.example().vhost()))
                .map(group -> QueueSafety.of(group, cluster()))
                .toList();
    }

    public boolean isWithVhosts() {
        return vhost().isEmpty() && vhosts().size() > 1;
    }

    public String tag() {
        return user.tags().isEmpty() ? "" : user.tags().get(0);
    }
}
