package io.leveret.admin.crosscluster;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Page;
import io.leveret.model.api.StandbyOperations;
import io.leveret.model.api.Tag;
import java.util.List;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;

/** The Admin &gt; Passive cluster page, which shows whether each vhost is active or passive, and its lag. */
@Page
class PassivePage {
    private final BrokerQueries queries;

    PassivePage(BrokerQueries queries) {
        this.queries = queries;
    }

    /** {@code /replication} is the address of the page up to release 1.3.0. */
    @GetMapping({"/passive", "/replication"})
    @RequiresTag(Tag.MONITORING)
    String list(Model model) {
        List<VhostRow> rows = queries.find(StandbyOperations.LIST.at()).stream()
                .flatMap(List::stream)
                .map(view -> view.link() == null
                        ? view
                        : queries.find(StandbyOperations.GET.at(view.vhost())).orElse(view))
                .map(VhostRow::new)
                .toList();
        model.addAttribute("rows", rows);
        return "passive/list";
    }
}
