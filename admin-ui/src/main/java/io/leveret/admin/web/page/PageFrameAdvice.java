package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.NodeMonitor;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.api.VhostOperations;
import io.leveret.model.control.MissingNodes;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.time.Clock;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Provides the {@link PageFrame} for every page, and briefly caches the cluster state in its status bar. */
@ControllerAdvice(annotations = Page.class)
class PageFrameAdvice implements ClusterCache {
    /** How long the cluster state is cached, so that the page's separately refreshed fragments share one query. */
    private static final long HEALTH_CACHE_MILLIS = 4000;

    /** The query parameter that selects the displayed vhost. The name "vhost" is already used by some URLs. */
    private static final String VHOST_PARAMETER = "shown";

    private static final String REFRESH_PARAMETER = "every";

    private final BrokerQueries queries;
    private final NodeMonitor nodeMonitor;
    private final ProblemCache problems;
    private final Clock clock;
    private @Nullable Health cachedHealth;

    PageFrameAdvice(BrokerQueries queries, NodeMonitor nodeMonitor, ProblemCache problems, Clock clock) {
        this.queries = queries;
        this.nodeMonitor = nodeMonitor;
        this.problems = problems;
        this.clock = clock;
    }

    private record Health(
            long fetchedAtMillis,
            OverviewView overview,
            ClusterState nodes,
            List<String> vhosts,
            List<StandbyView> replicated) {}

    /** Creates the model for the page layout. A POST usually redirects, so it loads the cluster state lazily. */
    @ModelAttribute("frame")
    PageFrame frame(HttpServletRequest request, HttpServletResponse response, SignedInUser user) {
        String refreshSeconds = preference(request, REFRESH_PARAMETER, "5");
        PageFrame frame = new PageFrame(
                user,
                preference(request, VHOST_PARAMETER, ""),
                refreshSeconds.matches("[0-9]{1,4}") ? Integer.parseInt(refreshSeconds) : 5,
                clock.instant(),
                PageQuery.of(request),
                () -> bar(user),
                () -> MissingNodes.parse(response.getHeader(MissingNodes.HEADER)));
        if (!request.getMethod().equals("POST")) {
            // Load eagerly, because an error page cannot be shown once the template has started rendering.
            frame.bar();
        }
        return frame;
    }

    private PageFrame.StatusBar bar(SignedInUser user) {
        Health health = health();
        List<String> vhosts = health.vhosts().stream().filter(user::maySee).toList();
        return new PageFrame.StatusBar(
                health.overview().clusterName(),
                health.nodes(),
                problems.of(ProblemCache.query(user, ""), health.nodes()),
                PassiveNotice.of(health.replicated(), health.vhosts(), user::maySee),
                vhosts,
                health.overview().node(),
                health.overview().productVersion());
    }

    /** Returns a preference from the request or else the session, and stores a new value for later pages. */
    private static String preference(HttpServletRequest request, String name, String defaultValue) {
        HttpSession session = request.getSession();
        boolean isFrameForm = request.getMethod().equals("GET") && request.getParameter("frame") != null;
        String value = request.getParameter(name);
        if (isFrameForm && value != null) {
            session.setAttribute("frame." + name, value);
            return value;
        }
        return session.getAttribute("frame." + name) instanceof String saved ? saved : defaultValue;
    }

    /** Returns the cached cluster state. Synchronised, so that a stale fetch cannot undo a concurrent clear. */
    private synchronized Health health() {
        Health cached = cachedHealth;
        if (cached != null && clock.millis() - cached.fetchedAtMillis() < HEALTH_CACHE_MILLIS) {
            return cached;
        }
        OverviewView overview = queries.get(ClusterOperations.OVERVIEW.at().withoutStats());
        ClusterState nodes = nodeMonitor.read();
        List<String> vhosts = queries.get(VhostOperations.LIST.at().withoutStats()).stream()
                .map(VhostView::name)
                .toList();
        Health health = new Health(clock.millis(), overview, nodes, vhosts, replicatedVhosts());
        cachedHealth = health;
        return health;
    }

    /** Returns the vhosts that are replicated between clusters. A failure must not take every page down with it. */
    private List<StandbyView> replicatedVhosts() {
        try {
            return queries.get(StandbyOperations.LIST.at());
        } catch (BrokerRefusedException | BrokerUnavailableException e) {
            return List.of();
        }
    }

    @Override
    public synchronized void clear() {
        cachedHealth = null;
    }
}
