package io.leveret.admin.topology;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.control.Topology;
import java.util.Map;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.RequestParam;

/** Serves a vhost's topology diagram: for all exchanges, filtered by name, or centred on one exchange or queue. */
@Page
class TopologyPage {
    private final BrokerQueries queries;

    TopologyPage(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/topology")
    String topology(@RequestParam Map<String, String> query, @ModelAttribute("frame") PageFrame frame, Model model) {
        String vhost = resolveVhost(query, frame);
        NoAccessException.requireVhostAccess(frame.user(), vhost);
        String name = query.getOrDefault("name", "");
        String kind = query.containsKey("queue") ? "queue" : "exchange";
        String selected = query.get(kind);
        Call<Topology> call = ExchangeOperations.TOPOLOGY.at(vhost).with("page", query.getOrDefault("page", "1"));
        if (selected != null) {
            call = call.with(kind, selected);
        } else if (!name.isEmpty()) {
            call = call.with("name", name);
        }
        model.addAttribute("vhost", vhost);
        model.addAttribute("name", name);
        model.addAttribute("around", selected == null ? null : kind + " “" + Formats.exchange(selected) + "”");
        queries.find(call).ifPresent(topology -> {
            model.addAttribute("picture", new TopologyDiagram(vhost, topology, selected != null));
            model.addAttribute(
                    "list",
                    TableList.ofPage(
                            topology.vertices().stream()
                                    .filter(Topology.Vertex::isStart)
                                    .toList(),
                            topology.matching(),
                            topology.matching(),
                            topology.page(),
                            Topology.STARTS,
                            Map.of("in", vhost, "name", name)));
        });
        return "topology/page";
    }

    /** Picks the vhost just selected in the top bar, or else the one in the URL, or else an earlier selection. */
    private static String resolveVhost(Map<String, String> query, PageFrame frame) {
        if (frame.vhost().isEmpty()) {
            return query.getOrDefault(
                    "in", frame.vhosts().isEmpty() ? "/" : frame.vhosts().get(0));
        }
        return query.containsKey("frame") ? frame.vhost() : query.getOrDefault("in", frame.vhost());
    }
}
