package io.leveret.admin.crosscluster;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Page;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.api.Tag;
import java.util.List;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The Admin &gt; Replication page, which shows whether each vhost is active or passive, and its replication lag. */
@Page
class StandbyPage {
    private final BrokerQueries queries;

    StandbyPage(BrokerQueries queries) {
        this.queries = queries;
    }

    @GetMapping("/replication")
    @RequiresTag(Tag.MONITORING)
    String replication(Model model) {
        List<VhostRow> rows = queries.find(StandbyOperations.LIST.at()).stream()
                .flatMap(List::stream)
                .map(standby -> standby.link() == null
                        ? standby
                        : queries.find(StandbyOperations.GET.at(standby.vhost()))
                                .orElse(standby))
                .map(VhostRow::new)
                .toList();
        model.addAttribute("rows", rows);
        return "standby/list";
    }
}
