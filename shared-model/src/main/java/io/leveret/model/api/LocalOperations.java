package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.view.AuthBackendView;
import io.leveret.model.view.ListenerView;
import io.leveret.model.view.MaintenanceView;
import java.util.List;

/** Internal operations on the broker of the node that receives them. */
public final class LocalOperations {
    public static final Operation<Object> STATE = get("node");
    public static final Operation<MaintenanceView> MAINTENANCE = get("node/maintenance", MaintenanceView.class);
    public static final Operation<Void> DRAIN =
            put("node/maintenance").audited(Audit.setting("drain", "node").named("{self}"));
    public static final Operation<Void> REVIVE =
            delete("node/maintenance").audited(Audit.setting("revive", "node").named("{self}"));
    public static final Operation<List<ListenerView>> LISTENERS = list("node/listeners", ListenerView.class);
    public static final Operation<Void> SUSPEND_LISTENERS = post("node/listeners/suspend")
            .operatorOnly()
            .audited(Audit.setting("suspend the listeners of", "node").named("{self}"));
    public static final Operation<Void> RESUME_LISTENERS = post("node/listeners/resume")
            .operatorOnly()
            .audited(Audit.setting("resume the listeners of", "node").named("{self}"));
    public static final Operation<Void> SET_MEMORY_LIMIT = put("node/memory-limit")
            .audited(Audit.setting("set the memory limit of", "node")
                    .named("{self}")
                    .withBody());
    public static final Operation<Void> SET_DISK_LIMIT = put("node/disk-limit")
            .audited(Audit.setting("set the disk limit of", "node")
                    .named("{self}")
                    .withBody());
    public static final Operation<Object> LOG = get("node/log").operatorOnly();
    public static final Operation<Void> SET_LOG_LEVEL = put("node/log/level")
            .operatorOnly()
            .audited(Audit.setting("set the log level of", "node")
                    .named("{self}")
                    .withBody());
    public static final Operation<Void> ROTATE_LOG = post("node/log/rotate").operatorOnly();
    public static final Operation<Void> TRACK_LOGINS = put("node/login-sources")
            .operatorOnly()
            .audited(Audit.setting("track login sources on", "node").named("{self}"));
    public static final Operation<Void> UNTRACK_LOGINS = delete("node/login-sources")
            .operatorOnly()
            .audited(Audit.setting("stop tracking login sources on", "node").named("{self}"));
    public static final Operation<List<AuthBackendView>> AUTH_BACKENDS =
            list("node/auth-backends", AuthBackendView.class);
    public static final Operation<Object> EVENTS = get("node/events").operatorOnly();
    public static final Operation<Object> SETTINGS = get("node/settings").operatorOnly();
    public static final Operation<Object> RUNTIME = get("node/runtime").operatorOnly();
    public static final Operation<Object> THREADS = get("node/threads").operatorOnly();
    public static final Operation<Object> INTERFACES = get("node/interfaces").operatorOnly();
    public static final Operation<Object> RESOLVER = get("node/resolver").operatorOnly();
    public static final Operation<Void> RESTORE_SET_ASIDE =
            post("node/set-aside/{id}/restore").operatorOnly();

    private LocalOperations() {}
}
