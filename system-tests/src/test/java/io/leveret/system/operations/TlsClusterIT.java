package io.leveret.system.operations;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.MessageProperties;
import io.leveret.system.harness.Cluster;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes whose link, Raft and control API use TLS. */
class TlsClusterIT {
    @Test
    void nodesAgreeAndMirrorOverTlsAndTakeANewAuthority(@TempDir Path files) throws Exception {
        Instant end = Instant.now().plus(Duration.ofDays(90));
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=Cluster CA")
                .notAfter(end)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle node = new CertificateBuilder()
                .subject("CN=node")
                .notAfter(end)
                .addSanIpAddress(InetAddress.getByName("127.0.0.1"))
                .buildIssuedBy(authority);
        Map<String, String> settings = Map.of(
                "LEVERET_TLS_CERTIFICATE",
                Files.writeString(files.resolve("node.pem"), node.getCertificatePathPEM())
                        .toString(),
                "LEVERET_TLS_KEY",
                Files.writeString(files.resolve("node.key"), node.getPrivateKeyPEM())
                        .toString(),
                "LEVERET_TLS_CA",
                Files.writeString(files.resolve("ca.pem"), authority.getCertificatePEM())
                        .toString(),
                "LEVERET_TLS_CLUSTER",
                "true",
                "LEVERET_REQUIRE_TLS",
                "true");
        try (Cluster cluster = Cluster.start("tlscluster", 2, settings)) {
            cluster.policy("all", "^ha\\\\.", "{\"ha-mode\":\"all\"}");
            try (Connection one = cluster.connect(1);
                    Connection two = cluster.connect(2)) {
                Channel at1 = one.createChannel();
                Channel at2 = two.createChannel();
                at1.queueDeclare("ha.q", true, false, false, null);
                cluster.awaitInSync("ha.q", 1);
                at2.confirmSelect();
                for (int i = 0; i < 100; i++) {
                    at2.basicPublish("", "ha.q", MessageProperties.PERSISTENT_BASIC, new byte[10_000]);
                }
                at2.waitForConfirmsOrDie(60_000);
                assertThat(at1.queueDeclarePassive("ha.q").getMessageCount()).isEqualTo(100);
                assertThat(at2.basicGet("ha.q", true).getBody()).hasSize(10_000);
                // The CLI's request goes on to the other node.
                Awaitility.await()
                        .untilAsserted(() -> assertThat(cluster.ctl(2, "list_queues", "name", "messages")
                                        .out())
                                .contains("ha.q\t99"));
            }
            changeAuthority(cluster, files, authority);
        }
    }

    /** As docs/operating/security.md says. The admin keeps running. */
    private static void changeAuthority(Cluster cluster, Path files, X509Bundle old) throws Exception {
        X509Bundle next = new CertificateBuilder()
                .subject("CN=New CA")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle node = new CertificateBuilder()
                .subject("CN=node")
                .addSanIpAddress(InetAddress.getByName("127.0.0.1"))
                .buildIssuedBy(next);
        Files.writeString(files.resolve("ca.pem"), old.getCertificatePEM() + next.getCertificatePEM());
        awaitReload(cluster, "trusted CAs: 'CN=Cluster CA', 'CN=New CA'");
        Files.writeString(files.resolve("node.pem"), node.getCertificatePEM());
        Files.writeString(files.resolve("node.key"), node.getPrivateKeyPEM());
        awaitReload(cluster, "from 'CN=New CA'");
        Files.writeString(files.resolve("ca.pem"), next.getCertificatePEM());
        awaitReload(cluster, "trusted CAs: 'CN=New CA'");
        for (int each : new int[] {1, 2}) {
            cluster.kill(each);
            assertThat(cluster.ctl(3 - each, "cluster_status").out())
                    .contains("Unreachable inter-node ports", "(Raft)", "connection refused");
            cluster.restart(each);
            cluster.awaitUsable(3 - each);
            cluster.awaitInSync("ha.q", 1);
        }
        Awaitility.await()
                .untilAsserted(() -> assertThat(cluster.ctl(1, "cluster_status").out())
                        .contains("Members")
                        .doesNotContain("Unreachable"));
    }

    private static void awaitReload(Cluster cluster, String words) {
        for (String log : List.of("rabbit1.log", "rabbit2.log")) {
            Awaitility.await()
                    .untilAsserted(() -> assertThat(cluster.directory().resolve(log))
                            .content()
                            .contains(words));
        }
    }
}
