package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.post;

/** Internal operations that a node's process serves even while its broker is stopped. */
public final class ProcessOperations {
    public static final Operation<Object> STATE = get("node/process");
    public static final Operation<Void> START = post("node/process/start_app");
    public static final Operation<Void> STOP = post("node/process/stop_app");
    public static final Operation<Object> FORCE_BOOT_REPORT = get("node/process/force_boot");
    public static final Operation<Void> FORCE_BOOT = post("node/process/force_boot");
    public static final Operation<Void> RESET = post("node/process/reset");
    public static final Operation<Void> FORCE_RESET = post("node/process/force_reset");
    public static final Operation<Void> JOIN = post("node/process/join_cluster");
    public static final Operation<Void> RENAME = post("node/process/rename");
    public static final Operation<Void> UPDATE_MEMBERS =
            post("node/process/update_cluster_nodes").operatorOnly();
    public static final Operation<Object> MEMBERS = get("node/process/members");
    public static final Operation<Object> METADATA_SUMMARY =
            get("node/process/metadata").operatorOnly();
    public static final Operation<Object> ONLY_COPIES = get("node/process/members/{name}/only-copies");
    public static final Operation<Void> FORGET = delete("node/process/members/{name}");
    public static final Operation<Object> DISCOVER = get("node/process/cluster");
    public static final Operation<Void> EXCHANGE_ADDRESSES =
            post("node/process/addresses").operatorOnly();
    public static final Operation<Object> MAJORITY_REPORT = get("node/process/standing/{node}");
    public static final Operation<Object> PEER_REPORT =
            get("node/process/opinion/{node}").operatorOnly();
    public static final Operation<Object> CHECK_PORTS =
            get("node/process/unreachable-ports").operatorOnly();
    public static final Operation<Object> CHECK_ALL_PORTS =
            get("node/process/unreachable-ports/all").operatorOnly();
    public static final Operation<Object> CHECK_JOINING_PORTS =
            get("node/process/unreachable-ports/joining").operatorOnly();
    public static final Operation<Object> SET_ASIDE =
            get("node/process/set-aside").operatorOnly();
    public static final Operation<Void> DISCARD_SET_ASIDE = delete("node/process/set-aside/{id}")
            .operatorOnly()
            .audited(Audit.setting("discard", "set-aside messages").named("{id}"));

    private ProcessOperations() {}
}
