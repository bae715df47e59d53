package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Lab;
import io.leveret.system.harness.NamedHost;
import io.leveret.system.harness.Pause;
import io.leveret.system.harness.Release;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Nodes on hosts whose names do not resolve everywhere, and whose addresses change. */
@Tag("faults")
@Isolated("there is only one lab")
class HostNamesIT {
    private static final String QUEUE = "orders";
    private static final int BATCH = 10;

    private Lab lab;
    private NamedHost first;
    private NamedHost second;
    private NamedHost third;
    private List<NamedHost> hosts;
    private X509Bundle authority;

    @BeforeAll
    static void checkRequirements() throws Exception {
        Lab.checkRequirements();
    }

    @BeforeEach
    void createHosts() throws Exception {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(BrokerCluster.HOME.resolve("system-tests/target/clusters")), "host-names-");
        lab = Lab.of(3);
        first = new NamedHost(lab, 1, directory);
        second = new NamedHost(lab, 2, directory);
        third = new NamedHost(lab, 3, directory);
        hosts = List.of(first, second, third);
        authority = new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    @AfterEach
    void removeHosts() throws Exception {
        hosts.forEach(NamedHost::close);
        lab.close();
    }

    @Test
    void nodeKeepsNameWhileDnsIsDown() throws Exception {
        first.start();
        publish(first);
        first.close();

        first.setResolvable();
        Process node = first.start();
        assertThat(node.onExit()).succeedsWithin(NamedHost.TIMEOUT);
        assertThat(node.exitValue()).isEqualTo(1);
        assertThat(first.log()).contains("cannot resolve host mq1").doesNotContain("rabbit@localhost");

        first.setResolvable(first);
        first.start();
        awaitMessages(first, BATCH);
    }

    @Test
    void vanishedMemberIsLoggedOnce() throws Exception {
        for (NamedHost host : hosts) {
            host.setResolvable(first, second, third);
            host.start();
        }
        formCluster();
        List<NamedHost> survivors = List.of(first, second);

        third.close();
        for (NamedHost host : survivors) {
            host.setResolvable(first, second);
        }
        eventually(() -> assertThat(List.of(first.log(), second.log()))
                .allMatch(log -> log.contains("cannot resolve the host name")));
        long lines = (first.log() + second.log()).lines().count();
        Pause.millis(15_000);

        assertThat((first.log() + second.log()).lines().count() - lines).isLessThan(5);
        assertThat(first.log() + second.log()).doesNotContain("Failed to resolve name", "Cannot resolve hostname");

        for (NamedHost host : survivors) {
            host.setResolvable(first, second, third);
        }
        int length = first.log().length();
        third.start();
        eventually(() -> assertThat(first.log().substring(length)).contains("ports of rabbit@mq3 are reachable again"));
    }

    @Test
    void releasedDataUnderFallbackNameOpensOnceDnsWorks() throws Exception {
        first.setResolvable();
        first.start(Release.of("1.2.0").build());
        publish(first);
        first.close();

        first.setResolvable(first);
        first.start();
        first.startAdmin();

        awaitMessages(first, BATCH);
        assertThat(first.log()).contains("this node is rabbit@localhost instead of rabbit@mq1");
        assertThat(first.ctl("list_queues")).contains(QUEUE);
        awaitMessagesInAdmin(first, BATCH);
    }

    @Test
    void linkedHostsClusterOverTlsAndSurviveRestarts() throws Exception {
        for (NamedHost host : hosts) {
            host.enableTls(authority, host.name());
            host.setResolvable(host, first);
            host.start();
        }
        formCluster();
        publish(third);
        first.startAdmin();
        awaitMessagesInAdmin(first, BATCH);

        // These two have never resolved each other.
        hosts.forEach(NamedHost::close);
        second.start();
        third.start();
        publish(second);

        // Each stored address now leads to the wrong node.
        hosts.forEach(NamedHost::close);
        second.changeAddress(3);
        third.changeAddress(2);
        for (NamedHost host : hosts) {
            host.setResolvable(host, first);
            host.start();
        }
        awaitMessages(first, 2 * BATCH);
        awaitConnected();

        third.changeAddress(13);
        third.setResolvable(third, first);
        awaitConnected();
        publish(third);
        awaitMessages(second, 3 * BATCH);
    }

    @Test
    void impossibleJoinChangesNothing() throws Exception {
        first.enableTls(authority, "mq1");
        second.enableTls(authority, "other");
        second.setResolvable(first, second);
        second.shell("iptables -w -A INPUT -p tcp -s " + first.address() + " --dport 25681 -j REJECT");
        first.start();
        second.start();
        publish(first);
        publish(second);
        second.ctl("stop_app");

        NamedHost.Result join = second.tryCtl("join_cluster", "rabbit@mq1");

        assertThat(join.status()).isNotZero();
        assertThat(join.output())
                .contains(
                        "rabbit@mq1 cannot reach rabbit@mq2 at mq2, port 25681 (Raft): connection refused",
                        "does not name the host mq2",
                        second.address());
        second.ctl("start_app");
        publish(first);
        awaitMessages(first, 2 * BATCH);
        awaitMessages(second, BATCH);
        assertThat(first.ctl("cluster_status")).doesNotContain("rabbit@mq2");
    }

    @Test
    void runningNodeFollowsAddressInMixedCluster() throws Exception {
        for (NamedHost host : hosts) {
            host.setResolvable(first, second, third);
            host.start(host == second ? BrokerCluster.HOME : Release.of("1.2.0").build());
        }
        formCluster();
        publish(second);

        second.changeAddress(12);
        for (NamedHost host : hosts) {
            host.setResolvable(first, second, third);
        }
        awaitConnected();
        third.close();

        publish(second);
        awaitMessages(first, 2 * BATCH);
    }

    @Test
    void singleNodeFollowsAddressWithoutRestart() throws Exception {
        first.start();
        try (Connection connection = first.connect()) {
            connection.createChannel().queueDeclare("transient", false, false, false, null);
        }

        for (int address : new int[] {11, 1, 11}) {
            first.changeAddress(address);
            first.setResolvable(first);
            eventually(() -> assertThat(first.ctl("list_queues")).contains("transient"));
        }

        publish(first);
        awaitMessages(first, BATCH);
    }

    private void formCluster() throws Exception {
        for (NamedHost host : hosts) {
            host.connect().close();
        }
        for (NamedHost host : List.of(second, third)) {
            host.ctl("stop_app");
            host.ctl("join_cluster", "rabbit@mq1");
            host.ctl("start_app");
        }
        first.ctl("set_policy", "ha", "^", "{\"ha-mode\":\"all\",\"ha-sync-mode\":\"automatic\"}");
    }

    private void awaitConnected() {
        eventually(() -> assertThat(first.ctl("cluster_status"))
                .containsPattern("Running Nodes\\s+rabbit@mq1\\s+rabbit@mq2\\s+rabbit@mq3")
                .doesNotContain("cannot reach"));
    }

    private static void publish(NamedHost host) throws Exception {
        try (Connection connection = host.connect()) {
            Channel channel = connection.createChannel();
            channel.queueDeclare(QUEUE, true, false, false, null);
            channel.confirmSelect();
            for (int i = 0; i < BATCH; i++) {
                channel.basicPublish("", QUEUE, MessageProperties.PERSISTENT_BASIC, new byte[1]);
            }
            channel.waitForConfirmsOrDie(NamedHost.TIMEOUT.toMillis());
        }
    }

    private static void awaitMessages(NamedHost host, int count) {
        eventually(() -> {
            try (Connection connection = host.connect()) {
                assertThat(connection.createChannel().messageCount(QUEUE)).isEqualTo(count);
            }
        });
    }

    private static void awaitMessagesInAdmin(NamedHost host, int count) {
        HttpClient client = HttpClient.newHttpClient();
        String login = Base64.getEncoder().encodeToString("guest:guest".getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + host.address() + ":15672/api/queues"))
                .header("Authorization", "Basic " + login)
                .build();
        eventually(() -> assertThat(client.send(request, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains("\"messages\":" + count + ","));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(NamedHost.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
