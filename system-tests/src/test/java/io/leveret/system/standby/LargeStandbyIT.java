package io.leveret.system.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.leveret.system.capacity.Footprint;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Pause;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Two clusters of three nodes under load, through kills, a cut link, the loss of the active cluster, failback and
 * switchovers. It prints the measurements for BENCHMARKS.md, and asserts none of them.
 */
@Tag("standby")
@Isolated
class LargeStandbyIT {
    private static final int NODES = 3;
    private static final int QUEUES = Integer.getInteger("standby.queues", 20);
    private static final int BACKLOG = Integer.getInteger("standby.backlog", 20_000);
    private static final int RATE = Integer.getInteger("standby.rate", 500);
    private static final int CUT_SECONDS = Integer.getInteger("standby.cut.seconds", 5);
    private static final int SWITCHOVERS = Integer.getInteger("standby.switchovers", 2);

    /** How long each measurement takes; 0 for none. */
    private static final int MEASURED_SECONDS = Integer.getInteger("standby.measure.seconds", 0);

    private Site first;
    private Site second;
    private SiteLoad load;

    @Test
    void bothClustersHoldTheSameWhateverHappens() throws Exception {
        String options = "-Xmx512m" + (MEASURED_SECONDS > 0 ? " -XX:TieredStopAtLevel=4" : "");
        Map<String, String> settings =
                Map.of("LEVERET_JAVA_OPTS", options, "LEVERET_EVENT_LOOPS", MEASURED_SECONDS > 0 ? "1" : "2");
        try (Cluster one = Cluster.startWithoutAdmin("first-site", NODES, settings);
                Cluster other = Cluster.startWithoutAdmin("second-site", NODES, settings)) {
            first = new Site(one, NODES, "/");
            second = new Site(other, NODES, "/");
            List<Integer> ports = Stream.concat(first.ports().stream(), second.ports().stream())
                    .toList();
            try (Relay relay = new Relay(first.ports());
                    SiteLoad clients = new SiteLoad(ports, "/", QUEUES)) {
                load = clients;
                first.ctl(
                        "set_policy",
                        "ha",
                        ".*",
                        "{\"ha-mode\":\"exactly\",\"ha-params\":2,\"ha-sync-mode\":\"automatic\"}");
                load.fill(BACKLOG);
                load.start(RATE);
                measure("warming up");
                measure("no passive cluster");
                second.ctl("passive", "follow", Site.uris(relay.ports()));
                System.out.printf(
                        "%,d messages in %d queues were copied in %,d ms%n", BACKLOG, QUEUES, second.catchUp());
                measureWithPassive();
                killAndCut(relay);
                long lostAt = loseTheActiveCluster();
                switchOver(lostAt);
            }
        }
    }

    private void measure(String what) throws Exception {
        if (MEASURED_SECONDS == 0) {
            return;
        }
        int from = load.sent();
        Pause.millis(1_000L * MEASURED_SECONDS);
        int[] micros = load.confirmMicros(from);
        long heap = 0;
        for (int node = 1; node <= NODES; node++) {
            heap += Footprint.of(first.cluster().pid(node)).heapBytes();
        }
        System.out.printf(
                "%s: %,d confirms a second, median %,d us, p99 %,d us; live heap of the active nodes %,d KiB%n",
                what,
                micros.length / MEASURED_SECONDS,
                micros[micros.length / 2],
                micros[micros.length * 99 / 100],
                heap >> 10);
    }

    private void measureWithPassive() throws Exception {
        if (MEASURED_SECONDS == 0) {
            return;
        }
        measure("a running passive cluster");
        List<Long> lags = new ArrayList<>();
        for (int i = 0; i < 3 * MEASURED_SECONDS; i++) {
            lags.add(second.link().path("lag_ms").asLong());
            Pause.millis(333);
        }
        Collections.sort(lags);
        System.out.printf(
                "lag: median %d ms, p99 %d ms, max %d ms%n",
                lags.get(lags.size() / 2), lags.get(lags.size() * 99 / 100), lags.get(lags.size() - 1));
        signalSecond("STOP");
        measure("a frozen passive cluster");
        measure("still frozen");
        signalSecond("CONT");
        second.catchUp();
    }

    private void signalSecond(String signal) throws Exception {
        for (int node = 1; node <= NODES; node++) {
            second.cluster().signal(node, signal);
        }
    }

    private void killAndCut(Relay relay) throws Exception {
        int linkNode = Cluster.number(second.link().path("node").asString());
        first.cluster().kill(1);
        second.cluster().kill(linkNode);
        second.catchUp();
        first.cluster().launch(1);
        second.cluster().restart(linkNode);
        first.cluster().awaitUsable(1);

        relay.cut();
        int sent = load.sent();
        Pause.millis(1_000L * CUT_SECONDS);
        long bytes = relay.bytes();
        relay.mend();
        long millis = second.catchUp();
        System.out.printf(
                "after a cut of %d s: caught up in %,d ms, with %,d KiB for %,d messages%n",
                CUT_SECONDS, millis, (relay.bytes() - bytes) >> 10, load.sent() - sent);

        first.cluster().kill(2);
        second.cluster().kill(linkNode % NODES + 1);
        first.cluster().launch(2);
        second.cluster().restart(linkNode % NODES + 1);
        first.cluster().awaitUsable(2);
        load.stop();
        second.catchUp();
        System.out.printf("at rest both clusters hold the same %,d messages%n", second.assertSameAs(first, QUEUES));
        assertThat(load.lost(0, Long.MAX_VALUE, second.numbers(QUEUES))).isEmpty();
    }

    /** @return when the old cluster was gone */
    private long loseTheActiveCluster() throws Exception {
        long begun = System.currentTimeMillis();
        load.start(RATE);
        awaitLoad(10);
        second.catchUp();
        for (int node = 1; node <= NODES; node++) {
            first.cluster().signal(node, "STOP");
        }
        long lostAt = System.currentTimeMillis();
        for (int node = 1; node <= NODES; node++) {
            first.cluster().kill(node);
        }
        load.stop();
        long until = second.copiedUntil();
        second.ctl("passive", "promote");
        BitSet there = second.numbers(QUEUES);
        assertThat(load.lost(0, until, there)).isEmpty();
        // An ack is noted before it is sent.
        assertThat(load.acked(begun, until - 1_000, there)).isEmpty();
        int missing = load.lost(0, Long.MAX_VALUE, there).size();
        System.out.printf(
                "failover: the copy was %,d ms behind, and lacked %,d confirmed messages%n", lostAt - until, missing);

        first.cluster().startTheDead();
        first.ctl("passive", "follow", Site.uris(second.ports()));
        long millis = first.catchUp();
        first.assertSameAs(second, QUEUES);
        assertThat(first.setAside()).isGreaterThanOrEqualTo(missing);
        System.out.printf(
                "way back: %,d ms, %,d messages copied, %,d set aside%n",
                millis, first.link().path("messages_moved").asLong(), first.setAside());
        return System.currentTimeMillis();
    }

    private void switchOver(long since) throws Exception {
        long setAside = first.setAside() + second.setAside();
        int unmarked = load.unmarked();
        int repeated = load.repeated();
        BitSet before = second.numbers(QUEUES);
        List<Long> pauses = new ArrayList<>();
        load.start(RATE);
        for (int i = 0; i < SWITCHOVERS; i++) {
            Site passive = i % 2 == 0 ? first : second;
            awaitLoad(3);
            passive.catchUp();
            int from = load.sent();
            passive.ctl("passive", "switchover", Site.uris(passive.ports()));
            awaitLoad(1);
            pauses.add(load.longestPauseMillis(from));
        }
        load.stop();
        (SWITCHOVERS % 2 == 0 ? first : second).catchUp();

        first.assertSameAs(second, QUEUES);
        BitSet there = first.numbers(QUEUES);
        assertThat(load.lost(since, Long.MAX_VALUE, there)).isEmpty();
        assertThat(load.lost(0, since, there)).noneMatch(before::get);
        assertThat(load.unmarked()).isEqualTo(unmarked);
        assertThat(first.setAside() + second.setAside()).isEqualTo(setAside);
        System.out.printf(
                "switchovers: none lost, %,d repeated; ms without a confirm: %s%n", load.repeated() - repeated, pauses);
    }

    private void awaitLoad(int seconds) {
        int before = load.confirmed();
        await().atMost(Site.PATIENCE).until(() -> load.confirmed() > before + seconds * RATE);
    }
}
