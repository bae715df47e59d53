package io.leveret.model.api;

import static io.leveret.model.api.Operation.get;
import static io.leveret.model.api.Operation.list;
import static io.leveret.model.api.Operation.post;
import static io.leveret.model.api.Operation.put;

import io.leveret.model.api.Operation.BodyMode;
import io.leveret.model.view.StandbyView;
import io.leveret.model.view.VerificationView;
import java.util.List;

/** Operations on the replication between an active and a passive cluster. */
public final class StandbyOperations {
    public static final Operation<List<StandbyView>> LIST =
            list("standby", StandbyView.class).forward(Tag.MONITORING, "The replication state of all vhosts");
    public static final Operation<StandbyView> GET =
            get("standby/{vhost}", StandbyView.class).forward(Tag.MONITORING, "The replication state of one vhost");
    public static final Operation<Void> FOLLOW = put("standby/{vhost}", Object.class)
            .body(BodyMode.RAW)
            .refusesIgnored("queue", "pattern")
            .forward(Tag.ADMINISTRATOR, "Makes a vhost a passive copy of the one in another cluster")
            .audited(Audit.setting("follow", "replication").named("{vhost}"))
            .responds(200);
    public static final Operation<Void> PROMOTE = post("standby/{vhost}/promote")
            .refusesIgnored("queue", "pattern")
            .forward(Tag.ADMINISTRATOR, "Makes a passive vhost active, and returns its previous replication state")
            .audited(Audit.setting("promote", "replication").named("{vhost}"))
            .responds(200);
    public static final Operation<Void> SWITCH_OVER = post("standby/{vhost}/switchover", Object.class)
            .body(BodyMode.RAW)
            .refusesIgnored("queue", "pattern")
            .forward(Tag.ADMINISTRATOR, "Swaps the roles of the active and the passive cluster for a vhost")
            .audited(Audit.setting("switchover", "replication").named("{vhost}"));
    public static final Operation<VerificationView> VERIFY = post("standby/{vhost}/verify", Object.class)
            .body(BodyMode.RAW)
            .readOnly()
            .returns(VerificationView.class)
            .forward(Tag.ADMINISTRATOR, "Runs one step of the comparison of a passive vhost with the active one");
    public static final Operation<Void> FORGET = post("standby/{vhost}/forget")
            .forward(Tag.ADMINISTRATOR, "Deletes the URIs of the other cluster from an active vhost")
            .audited(Audit.setting("forget", "replication").named("{vhost}"));

    private StandbyOperations() {}
}
