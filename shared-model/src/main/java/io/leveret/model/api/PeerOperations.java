package io.leveret.model.api;

import static io.leveret.model.api.Operation.delete;
import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.control.QueueNames;
import io.leveret.model.control.SyncRequest;
import io.leveret.model.timeline.TimelinePage;
import io.leveret.model.view.BridgeSummary;
import io.leveret.model.view.FederationLinkView;
import io.leveret.model.view.ImportProgress;
import io.leveret.model.view.ShovelView;
import io.leveret.model.view.StandbyView;
import java.util.List;

/** Internal operations by which a node collects its peers' parts of a response, or passes a change on to them. */
public final class PeerOperations {
    public static final Operation<Object> REPORT = get("node/report");
    public static final Operation<Object> RELAY_GET = get("node/relay/{node}").operatorOnly();
    public static final Operation<Object> RELAY_POST =
            post("node/relay/{node}").readOnly().returns(Object.class).operatorOnly();
    public static final Operation<TimelinePage> TIMELINE = get("node/timeline", TimelinePage.class);
    public static final Operation<Void> PUSH_TIMELINE = post("node/timeline").operatorOnly();
    public static final Operation<Void> PUSH_DISCARDS = post("node/discards").operatorOnly();
    public static final Operation<Object> METRIC_HISTORY = get("node/past/{kind}");
    public static final Operation<List<ImportProgress>> IMPORTS = list("node/imports", ImportProgress.class);
    public static final Operation<Object> QUEUE_ROWS =
            post("node/queue-list/rows", QueueNames.class).readOnly().returns(Object.class);
    public static final Operation<Object> DIAGNOSES =
            post("node/queue-list/diagnoses").readOnly().returns(Object.class);
    public static final Operation<Object> FINDINGS =
            post("node/queue-list/problems").readOnly().returns(Object.class);
    public static final Operation<Object> QUEUE_SAMPLES =
            post("node/queue-list/samples").readOnly().returns(Object.class);
    public static final Operation<Object> QUEUE_VALUES =
            post("node/queue-list/values/{measure}").readOnly().returns(Object.class);
    public static final Operation<Object> LAGGING_MIRRORS = get("node/mirrors");
    public static final Operation<Object> MIRRORS = get("node/mirrors/{vhost}/{name}");
    public static final Operation<Void> SYNC_MIRRORS = post("node/mirror-sync", SyncRequest.class);
    public static final Operation<Object> UNROUTABLE =
            get("node/unroutable/{vhost}/{name}").operatorOnly();
    public static final Operation<Object> MOVES = get("node/moves/{vhost}/{name}");
    public static final Operation<Void> CANCEL_MOVE = delete("node/moves/{vhost}/{name}");
    public static final Operation<Void> CLOSE_CONNECTION = delete("node/connections/{name}");
    public static final Operation<List<BridgeSummary>> BRIDGES = list("node/bridges", BridgeSummary.class);
    public static final Operation<List<ShovelView>> SHOVELS = list("node/shovels", ShovelView.class);
    public static final Operation<List<FederationLinkView>> LINKS =
            list("node/federation-links", FederationLinkView.class);
    public static final Operation<List<StandbyView>> STANDBY = list("node/standby", StandbyView.class);
    public static final Operation<Object> STANDBY_SET_ASIDE = get("node/standby-set-aside");
    public static final Operation<Object> STANDBY_REMOTE_STATUS = get("node/standby/sightings");
    public static final Operation<Object> MIGRATION_LINKS = get("node/migration");
    public static final Operation<Object> MIGRATION_CONNECTIONS = get("node/migration/connections");
    public static final Operation<List<String>> MIGRATION_ERRORS = list("node/migration/faults", String.class);
    public static final Operation<Void> SUSPEND_MIGRATION = put("node/migration/suspension");
    public static final Operation<Void> RESUME_MIGRATION = delete("node/migration/suspension");
    public static final Operation<Void> SYNC_MIGRATION = post("node/migration/follow");

    private PeerOperations() {}
}
