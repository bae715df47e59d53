package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Release;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The link that release 0.3.0 has set up goes on while one cluster is old, and is converted when both are upgraded. */
@Tag("standby")
@Tag("upgrade")
class FormerLinkIT {
    private static final int QUEUES = 2;

    @Test
    void isConvertedOnceBothClustersAreUpgraded() throws Exception {
        Path former = Release.of("0.3.0").build();
        try (Cluster one = Cluster.startFrom(former, "former-active", 1);
                Cluster other = Cluster.startFrom(former, "former-passive", 1);
                SiteLoad load = new SiteLoad(List.of(one.amqpPort(1)), "/", QUEUES)) {
            Site active = new Site(one, 1, "/");
            Site passive = new Site(other, 1, "/");
            load.fill(100);
            passive.ctl(
                    "standby",
                    "follow",
                    Site.uris(active.ports()),
                    one.adminUrl().replace("://", "://guest:guest@"));
            await().until(() -> passive.ctl("standby", "status").contains("running"));
            load.fill(110);
            awaitCopied(passive, 10);

            upgrade(other);
            load.fill(120);
            awaitCopied(passive, 20);
            assertThat(passive.ctl("standby", "status")).contains("running");
            upgrade(one);

            passive.catchUp();
            assertThat(passive.assertSameAs(active, QUEUES)).isEqualTo(120);
            assertThat(passive.setAside()).isEqualTo(20);
            await().untilAsserted(
                            () -> assertThat(passive.ctl("list_parameters")).doesNotContain("standby"));
            assertThat(active.ctl("list_queues", "--internal")).doesNotContain("amq.standby");
        }
    }

    private static void awaitCopied(Site passive, int count) {
        await().ignoreExceptions().until(() -> passive.numbers(QUEUES).cardinality() == count);
    }

    private static void upgrade(Cluster cluster) throws Exception {
        cluster.stop(1);
        cluster.useProgramsOf(Cluster.HOME);
        cluster.restart(1);
    }
}
