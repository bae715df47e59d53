package io.leveret.system.ui;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Uses the tasks of the policy form while the admin is upgraded and nodes still run 1.2.0. */
@Tag("browser")
class PresetUpgradeIT {
    @Test
    void mirroringAndRetriesWorkWithoutTheFeatureFlags() throws Exception {
        try (Cluster cluster = Cluster.startFrom(Release.of("1.2.0").build(), "preset-upgrade", 3)) {
            cluster.stop(3);
            cluster.useProgramsOf(BrokerCluster.HOME);
            cluster.restart(3);
            cluster.restartAdmin(1);
            try (Operator operator = new Operator(cluster);
                    MirroredQueues queues = new MirroredQueues(cluster)) {
                operator.logsIn();
                operator.reads("#problems", "needs the upgrade to release 1.4.0");
                operator.opens("/policies");
                operator.clicks("Add a policy");
                operator.enters("Name", "ha-all");
                operator.enters("Pattern", ".*");
                operator.clicks("Mirror to all nodes");
                operator.reads("#edit", "omits inherit");
                operator.clicks("Add policy");
                operator.reads("[aria-label=Done]", "ha-all is saved");
                queues.fill("orders");

                operator.opens("/policies?in=%2F&retry=orders");
                operator.reads("#edit", "omits delivery-count-mode");
                operator.clicks("Add policy");
                // The preview of 1.2.0 warns of any delivery limit.
                operator.reads("#edit", "1 queue may lose messages", "will also go to the dead-letter queue");
                operator.clicks("Save anyway");
                operator.reads("[aria-label=Done]", "retry-orders is saved");

                queues.startFailingConsumer("orders");
                cluster.restartAdmin(3);
                queues.assertHolds("dead-letters", MirroredQueues.MESSAGES, 2);
                queues.assertHolds("orders", 0, 2);

                operator.forgetsCookies();
                operator.logsIn();
                operator.reads("#problems", Cluster.name(1).split("@", 2)[0] + " needs the upgrade");
            }
        }
    }
}
