package io.leveret.admin.topology;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.control.Topology;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RequestParam;

/** The picture of one vhost: of all its exchanges, of what has a text in its name, or around one exchange or queue. */
@Page
class TopologyPage {
    private final BrokerQueries queries;

    TopologyPage(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/topology")
    String topology(@RequestParam Map<String, String> query, @ModelAttribute("frame") PageFrame frame, Model model) {
        String vhost = vhost(query, frame);
        NoAccessException.unlessVisible(frame.user(), vhost);
        String name = query.getOrDefault("name", "");
        String kind = query.containsKey("queue") ? "queue" : "exchange";
        String chosen = query.get(kind);
        ControlPath path = ControlPath.of("topology", vhost).with("page", query.getOrDefault("page", "1"));
        if (chosen != null) {
            path = path.with(kind, chosen);
        } else if (!name.isEmpty()) {
            path = path.with("name", name);
        }
        model.addAttribute("vhost", vhost);
        model.addAttribute("name", name);
        model.addAttribute("around", chosen == null ? null : kind + " “" + Formats.exchange(chosen) + "”");
        queries.find(path, Topology.class).ifPresent(found -> {
            model.addAttribute("picture", new TopologyDiagram(vhost, found, chosen != null));
            model.addAttribute(
                    "list",
                    TableList.cutElsewhere(
                            found.vertices().stream()
                                    .filter(Topology.Vertex::isStart)
                                    .toList(),
                            found.matching(),
                            found.matching(),
                            found.page(),
                            Topology.STARTS,
                            Map.of("in", vhost, "name", name)));
        });
        return "topology/page";
    }

    /** A choice that was just made in the bar counts first, then the address, then an earlier choice. */
    private static String vhost(Map<String, String> query, PageFrame frame) {
        if (frame.vhost().isEmpty()) {
            return query.getOrDefault(
                    "in", frame.vhosts().isEmpty() ? "/" : frame.vhosts().get(0));
        }
        return query.containsKey("frame") ? frame.vhost() : query.getOrDefault("in", frame.vhost());
    }
}
