package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;

import io.leveret.model.control.BindingDeclaration;
import io.leveret.model.view.BindingView;
import java.util.List;

/** Operations on bindings. The kind of a destination is q for a queue, or e for an exchange. */
public final class BindingOperations {
    private static final String BETWEEN = "bindings/{vhost}/e/{source}/{kind:e|q}/{destination}";

    public static final Operation<List<BindingView>> LIST = list("bindings", BindingView.class)
            .forward(Tag.MANAGEMENT, "Lists all bindings")
            .accepts(Query.SORTED);
    public static final Operation<List<BindingView>> LIST_IN_VHOST = list("bindings/{vhost}", BindingView.class)
            .forward(Tag.MANAGEMENT, "Lists the bindings of a vhost")
            .accepts(Query.SORTED);
    public static final Operation<List<BindingView>> LIST_BETWEEN = list(BETWEEN, BindingView.class)
            .forward(Tag.MANAGEMENT, "Lists the bindings to a queue (kind q) or an exchange (e)")
            .accepts(Query.SORTED);
    public static final Operation<Void> BIND = post(BETWEEN, BindingDeclaration.class)
            .forward(Tag.MANAGEMENT, "Adds a binding")
            .audited(Audit.action("bind", "binding").named("{source} to {destination}"))
            .responds(201);
    public static final Operation<BindingView> GET = get(BETWEEN + "/{key}", BindingView.class)
            .forward(Tag.MANAGEMENT, "One binding, by its properties_key")
            .accepts(Query.COLUMNS);
    public static final Operation<Void> UNBIND = delete(BETWEEN + "/{key}")
            .forward(Tag.MANAGEMENT, "Deletes a binding")
            .audited(Audit.action("delete", "binding").named("{source} to {destination}"), GET);

    private BindingOperations() {}
}
