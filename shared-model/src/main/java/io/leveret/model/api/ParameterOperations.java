package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.control.Value;
import io.leveret.model.view.GlobalParameterView;
import io.leveret.model.view.ParameterView;
import java.util.List;

/** Operations on runtime parameters and global parameters. */
public final class ParameterOperations {
    public static final Operation<List<ParameterView>> LIST = list("parameters", ParameterView.class)
            .forward(Tag.POLICYMAKER, "Lists all parameters")
            .accepts(Query.PAGED);
    public static final Operation<List<ParameterView>> LIST_OF_COMPONENT = list(
                    "parameters/{component}", ParameterView.class)
            .forward(Tag.POLICYMAKER, "Lists the parameters of a component, such as shovel")
            .accepts(Query.PAGED);
    public static final Operation<List<ParameterView>> LIST_IN_VHOST = list(
                    "parameters/{component}/{vhost}", ParameterView.class)
            .forward(Tag.POLICYMAKER, "Lists the parameters of a component in a vhost");
    public static final Operation<ParameterView> GET =
            get("parameters/{component}/{vhost}/{name}", ParameterView.class).forward(Tag.POLICYMAKER, "One parameter");
    public static final Operation<Void> SET = put("parameters/{component}/{vhost}/{name}", Value.class)
            .requires("value")
            .forward(Tag.POLICYMAKER, "Sets a parameter")
            .audited(Audit.setting("save", "{component} parameter"), GET)
            .responds(201, 204);
    public static final Operation<Void> CLEAR = delete("parameters/{component}/{vhost}/{name}")
            .forward(Tag.POLICYMAKER, "Deletes a parameter")
            .audited(Audit.setting("delete", "{component} parameter"), GET);
    public static final Operation<List<GlobalParameterView>> LIST_GLOBAL = list(
                    "global-parameters", GlobalParameterView.class)
            .forward(Tag.POLICYMAKER, "Lists the global parameters")
            .accepts(Query.PAGED);
    public static final Operation<GlobalParameterView> GET_GLOBAL =
            get("global-parameters/{name}", GlobalParameterView.class).forward(Tag.POLICYMAKER, "One global parameter");
    public static final Operation<Void> SET_GLOBAL = put("global-parameters/{name}", Value.class)
            .requires("value")
            .forward(Tag.POLICYMAKER, "Sets a global parameter")
            .audited(Audit.setting("save", "global parameter"), GET_GLOBAL)
            .responds(201, 204);
    public static final Operation<Void> CLEAR_GLOBAL = delete("global-parameters/{name}")
            .forward(Tag.POLICYMAKER, "Deletes a global parameter")
            .audited(Audit.setting("delete", "global parameter"), GET_GLOBAL);

    private ParameterOperations() {}
}
