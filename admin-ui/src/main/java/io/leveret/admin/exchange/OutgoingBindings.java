package io.leveret.admin.exchange;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.model.control.BindingPage;
import io.leveret.model.view.BindingView;

/** Reads the bindings from an exchange page by page. There may be one for each queue. */
final class OutgoingBindings {
    private OutgoingBindings() {}

    /** @param text a part of the destination or of the routing key */
    static BindingPage page(BrokerQueries queries, ControlPath exchange, String text, int page) {
        ControlPath all = exchange.plus("bindings", "source");
        return queries.find(
                        all.plus("page").with("page", Integer.toString(page)).with("text", text), BindingPage.class)
                // Release 0.2.0 has only the whole list.
                .orElseGet(() -> BindingPage.of(
                        queries.list(all, BindingView.class),
                        binding -> binding.destination().contains(text)
                                || binding.routingKey().contains(text),
                        page,
                        binding -> binding));
    }
}
