package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The passive cluster keeps what the active one loses. */
@Tag("standby")
class ActiveAccidentsIT {
    private static Site site(Cluster cluster, int nodes) {
        Site site = new Site(cluster, nodes, "/");
        site.awaitFlag("replication_history");
        return site;
    }

    @Test
    void theQueueOfAForgottenNodeIsSetAside() throws Exception {
        try (Cluster three = Cluster.startWithoutAdmin("forgetting", 3, Map.of());
                Cluster one = Cluster.startWithoutAdmin("forgetting-passive", 1, Map.of());
                SiteLoad load = new SiteLoad(List.of(three.amqpPort(3)), "/", 1)) {
            Site passive = site(one, 1);
            load.fill(100);
            passive.ctl("passive", "follow", Site.uris(site(three, 2).ports()));
            passive.catchUp();

            three.kill(3);
            await().atMost(Site.PATIENCE)
                    .until(() -> three.ctl(1, "forget_cluster_node", "--force", three.nodeName(3))
                                    .code()
                            == 0);
            passive.catchUp();

            assertThat(passive.setAside()).isEqualTo(100);
            await().untilAsserted(
                            () -> assertThat(passive.ctl("passive", "status")).contains("has 100 set-aside messages"));
            await().untilAsserted(() -> assertThat(one.request(one.metricsUrl(1), "GET", "", Site.PATIENCE)
                            .body())
                    .contains("leveret_standby_messages_set_aside{vhost=\"/\"} 100"));
            assertThat(passive.ctl("passive", "switchover", Site.uris(passive.ports())))
                    .contains("is active.", "has 100 set-aside messages")
                    .doesNotContain("with all messages");
        }
    }

    @Test
    void aClusterThatWasSetBackIsNeitherFollowedNorTakenForTheCopysHistory() throws Exception {
        try (Cluster one = Cluster.startWithoutAdmin("set-back", 1, Map.of());
                Cluster other = Cluster.startWithoutAdmin("set-back-passive", 1, Map.of());
                SiteLoad load = new SiteLoad(List.of(one.amqpPort(1)), "/", 1);
                SiteLoad withNewQueue = new SiteLoad(List.of(one.amqpPort(1)), "/", 2)) {
            Site active = site(one, 1);
            Site passive = site(other, 1);
            load.fill(20);
            passive.ctl("passive", "follow", Site.uris(active.ports()));
            passive.catchUp();
            Path copy = one.directory().resolve("copy");
            one.stop(1);
            Lab.run("cp", "-a", one.data(1).toString(), copy.toString());
            one.restart(1);
            withNewQueue.fill(40);
            passive.catchUp();

            one.kill(1);
            Files.move(one.data(1), one.directory().resolve("lost"));
            Files.move(copy, one.data(1));
            one.restart(1);
            load.fill(50);

            await().atMost(Site.PATIENCE)
                    .untilAsserted(
                            () -> assertThat(passive.link().path("reason").asString(""))
                                    .contains("older than the copy here"));
            assertThat(passive.messages(2)).extracting(each -> each.length).containsExactly(40, 20);

            passive.ctl("passive", "promote");
            String uris = Site.uris(passive.ports());
            assertThat(one.ctl(1, "passive", "follow", uris).err()).contains("add --force");
            active.ctl("passive", "follow", "--force", uris);
            active.catchUp();
            assertThat(active.assertSameAs(passive, 2)).isEqualTo(60);
            assertThat(active.setAside()).isEqualTo(50);
        }
    }
}
