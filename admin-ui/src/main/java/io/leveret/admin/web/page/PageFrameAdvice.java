package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ClusterCache;
import io.leveret.admin.cluster.ClusterState;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.NodeMonitor;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.safety.QueueSafety;
import io.leveret.admin.security.SignedInUser;
import io.leveret.model.control.QueueGroup;
import io.leveret.model.view.OverviewView;
import io.leveret.model.view.Verdict;
import io.leveret.model.view.VhostView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;

/** Gives every page its {@link PageFrame}. The state of the cluster in the bar is cached for {@link #HEALTH_MILLIS}. */
@ControllerAdvice(annotations = Page.class)
class PageFrameAdvice implements ClusterCache {
    /** Each part of a page refreshes itself, and must not cause a request to the nodes every time. */
    private static final long HEALTH_MILLIS = 4000;

    /** Not "vhost", which names the virtual host of an object in some addresses. */
    private static final String VHOST = "shown";

    private static final String EVERY = "every";

    private final BrokerQueries queries;
    private final QueueList queueList;
    private final NodeMonitor watch;
    private final Clock clock;
    private final AtomicReference<@Nullable VerdictCounts> counted = new AtomicReference<>();
    private @Nullable Health last;

    PageFrameAdvice(BrokerQueries queries, QueueList queueList, NodeMonitor watch, Clock clock) {
        this.queries = queries;
        this.queueList = queueList;
        this.watch = watch;
        this.clock = clock;
    }

    private record Health(long millis, OverviewView overview, ClusterState nodes, List<String> vhosts) {}

    /** How many queues of each vhost have each verdict, and the lists that this was computed from. */
    private record VerdictCounts(
            List<QueueGroup> queues, ClusterState nodes, Map<String, Map<Verdict, Long>> verdicts) {}

    /** A POST usually ends in a redirect, so the cluster is only asked then if the answer is a page. */
    @ModelAttribute("frame")
    PageFrame frame(HttpServletRequest request, SignedInUser user) {
        String every = remembered(request, EVERY, "5");
        PageFrame frame = new PageFrame(
                user,
                remembered(request, VHOST, ""),
                every.matches("[0-9]{1,4}") ? Integer.parseInt(every) : 5,
                clock.instant(),
                PageQuery.of(request),
                () -> bar(user));
        if (!request.getMethod().equals("POST")) {
            // Asks now, because an error page can no longer be shown once the template is being rendered.
            frame.bar();
        }
        return frame;
    }

    private PageFrame.StatusBar bar(SignedInUser user) {
        Health health = health();
        return new PageFrame.StatusBar(
                health.overview().clusterName(),
                health.nodes(),
                pill(health.nodes(), user),
                AlarmBanners.of(health.nodes()).stream()
                        .map(AlarmBanners.Banner::title)
                        .toList(),
                health.vhosts().stream().filter(user::maySee).toList(),
                health.overview().node(),
                health.overview().productVersion());
    }

    /** Reads a choice from the request, and stores it in the session for the next pages. */
    private static String remembered(HttpServletRequest request, String name, String otherwise) {
        HttpSession session = request.getSession();
        boolean isChosen = request.getMethod().equals("GET") && request.getParameter("frame") != null;
        String given = request.getParameter(name);
        if (isChosen && given != null) {
            session.setAttribute("frame." + name, given);
            return given;
        }
        return session.getAttribute("frame." + name) instanceof String kept ? kept : otherwise;
    }

    /** Synchronised, so that a change clears the cache only after a running read has stored its result. */
    private synchronized Health health() {
        Health known = last;
        if (known != null && clock.millis() - known.millis() < HEALTH_MILLIS) {
            return known;
        }
        OverviewView overview = queries.get(ControlPath.of("overview").withoutStatistics(), OverviewView.class);
        ClusterState nodes = watch.read();
        List<String> vhosts = queries.list(ControlPath.of("vhosts").withoutStatistics(), VhostView.class).stream()
                .map(VhostView::name)
                .toList();
        Health health = new Health(clock.millis(), overview, nodes, vhosts);
        last = health;
        return health;
    }

    @Override
    public synchronized void clear() {
        last = null;
    }

    @SuppressWarnings("ReferenceEquality") // the lists are compared by identity, which is cheap
    private Map<String, Map<Verdict, Long>> verdictsByVhost(ClusterState nodes) {
        List<QueueGroup> queues = queueList.groups();
        VerdictCounts known = counted.get();
        if (known == null || known.queues() != queues || known.nodes() != nodes) {
            known = new VerdictCounts(
                    queues,
                    nodes,
                    queues.stream()
                            .collect(Collectors.groupingBy(
                                    queue -> queue.example().vhost(),
                                    Collectors.groupingBy(
                                            queue ->
                                                    QueueSafety.of(queue, nodes).verdict(),
                                            Collectors.summingLong(QueueGroup::size)))));
            counted.set(known);
        }
        return known.verdicts();
    }

    private Pill pill(ClusterState nodes, SignedInUser user) {
        Pill summary = Verdicts.summary(
                nodes,
                verdictsByVhost(nodes).entrySet().stream()
                        .filter(vhost -> user.maySee(vhost.getKey()))
                        .flatMap(vhost -> vhost.getValue().entrySet().stream())
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Long::sum)));
        int all = nodes.nodes().size();
        return new Pill(
                summary.kind(),
                (all - nodes.down().size()) + " of " + all + " nodes · " + summary.text(),
                "What is safe");
    }
}
