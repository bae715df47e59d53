package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.model.PercentEncoding;
import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pair of clusters with different secrets: replication over TLS, a switchover there and back, and a failover under load. */
@Tag("standby")
@OnSharedCluster
class StandbyClusterIT {
    private static final String VHOST = "second site";
    private static final int QUEUES = 6;

    @Test
    void nothingIsLostInASwitchoverAndOnlyTheLagInAFailover(@TempDir Path files) throws Exception {
        Certificates certificates = new Certificates(files);
        Site far = new Site(Cluster.shared(), 3, VHOST);
        Map<String, String> settings = Map.of(
                Cluster.OWN_SECRET,
                "the secret of another site",
                "LEVERET_TLS_CERTIFICATE",
                certificates.in("$/server.pem"),
                "LEVERET_TLS_KEY",
                certificates.in("$/server.key"));
        try (Cluster cluster = Cluster.startWithoutAdmin("active", 1, settings)) {
            Site near = new Site(cluster, 1, VHOST);
            List<Integer> ports =
                    Stream.concat(near.ports().stream(), far.ports().stream()).toList();
            near.control().send(1, "PUT", PercentEncoding.path("vhosts", VHOST), "{}");
            near.control()
                    .send(
                            1,
                            "PUT",
                            PercentEncoding.path("permissions", VHOST, "guest"),
                            "{'configure':'.*','write':'.*','read':'.*'}");
            near.control()
                    .send(
                            1,
                            "PUT",
                            PercentEncoding.path("policies", VHOST, "ha"),
                            "{'pattern':'.*','definition':{'ha-mode':'all','ha-sync-mode':'automatic'}}");
            try (SiteLoad load = new SiteLoad(ports, VHOST, QUEUES)) {
                load.fill(3_000);
                load.start(200);
                far.ctl(
                        "standby", // the former name of the command
                        "follow",
                        "amqps://guest:guest@localhost:" + cluster.tlsPort(1)
                                + certificates.in("?cacertfile=$/ca.pem"));
                far.catchUp();
                expectStatus(far);

                assertThat(far.ctl("passive", "switchover", Site.uris(far.ports())))
                        .contains("is active with all messages");
                awaitLoad(load);
                near.catchUp();
                near.ctl("passive", "switchover");
                awaitLoad(load);
                assertThat(load.unmarked()).isZero();
                assertThat(near.setAside()).isZero();

                failOver(near, far, load);
            }
        } finally {
            far.control().send(1, "DELETE", PercentEncoding.path("vhosts", VHOST), "");
        }
    }

    private static void awaitLoad(SiteLoad load) {
        int before = load.confirmed();
        await().until(() -> load.confirmed() > before + 200);
    }

    private static void expectStatus(Site passive) throws Exception {
        assertThat(passive.ctl("passive", "status")).contains("messages_waiting\tlag_seconds", VHOST + "\trunning");
        assertThat(passive.ctl("passive", "status", "--queues")).contains(VHOST + "\t" + SiteLoad.queue(QUEUES - 1));
        Cluster cluster = passive.cluster();
        assertThat(cluster.get("/api" + PercentEncoding.path("standby", VHOST)).path("queues"))
                .hasSize(QUEUES);
        String metrics =
                cluster.metricsUrl(Cluster.number(passive.link().path("node").asString())) + "/per-object";
        String label = "{vhost=\"" + VHOST + "\"} ";
        assertThat(cluster.request(metrics, "GET", "", Site.PATIENCE).body())
                .contains(
                        "leveret_standby_link_down" + label + "0",
                        "leveret_standby_complete" + label + "1",
                        "leveret_standby_lag_seconds" + label)
                .contains("leveret_standby_queue_messages_waiting{queue=\"" + SiteLoad.queue(0));
    }

    private static void failOver(Site active, Site passive, SiteLoad load) throws Exception {
        long settled = System.currentTimeMillis();
        awaitLoad(load);
        // An ack is noted before it is sent, so the last ones before the lag may not have reached the broker.
        long acked = System.currentTimeMillis();
        for (int seconds = 0; seconds < 3; seconds++) {
            awaitLoad(load);
        }
        passive.catchUp();
        active.cluster().kill(1);
        load.stop();
        await().until(() -> passive.link().path("state").asString().equals("terminated"));
        long until = passive.copiedUntil();

        assertThat(passive.ctl("passive", "promote")).contains("is active.", "Replication lag at promotion");

        BitSet there = passive.numbers(QUEUES);
        assertThat(until).isGreaterThan(acked);
        assertThat(load.lost(0, until, there)).isEmpty();
        assertThat(load.acked(settled, acked, there)).isEmpty();
        assertThat(passive.cluster().ctl(1, "passive", "promote").err()).contains("it is already active");
    }
}
