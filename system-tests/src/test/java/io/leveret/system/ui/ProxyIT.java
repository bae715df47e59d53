package io.leveret.system.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Balancer;
import io.leveret.system.harness.Certificates;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import io.leveret.system.harness.Requirement;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Cookie;

/** The management UI in a real browser, through the HAProxy of the manual: with TLS, under /mq/, and on another port than 443. */
@Tag("browser")
@OnSharedCluster
class ProxyIT {
    @Test
    void anOperatorFollowsAnOldLinkLogsInAndAddsAPolicy(@TempDir Path directory) throws Exception {
        Requirement.needs("haproxy", Balancer.PROGRAM, "-v");
        Cluster cluster = Cluster.shared();
        cluster.api("PUT", "/api/queues/%2F/proxied", "{\"durable\":true}");
        try (Balancer proxy = Balancer.beforeAdmin(cluster, certificate(directory), "");
                Operator operator = new Operator(root(proxy))) {
            operator.logsInFor("/#/queues/%2F/proxied");
            operator.reads("h1", "proxied");
            assertThat(operator.address()).isEqualTo(root(proxy) + "/queues/%2F/proxied");

            addPolicy(operator);

            assertThat(cluster.get("/api/policies/%2F/proxied").toString()).contains("\"ha-mode\":\"all\"");
            assertThat(operator.address()).startsWith(root(proxy) + "/policies");
            assertThat(operator.cookies()).hasSize(3).allMatch(Cookie::isSecure);
            operator.clicks("Log out");
            operator.reads("main", "You are logged out");
            assertThat(operator.address()).startsWith(root(proxy) + "/login");
        }
    }

    private static void addPolicy(Operator operator) {
        operator.clicks("Admin");
        operator.clicks("Add / update a policy");
        operator.enters("Name", "proxied");
        operator.enters("Pattern", "^proxied$");
        operator.enters("Key 1", "ha-mode");
        operator.enters("Value 1", "all");
        operator.reads("#policy-preview", "queue matches, it would apply to all");
        operator.clicks("Add policy");
        operator.reads("[aria-label=Done]", "proxied is saved");
    }

    private static String root(Balancer proxy) {
        return "https://localhost:" + proxy.port() + "/mq";
    }

    static Path certificate(Path directory) throws Exception {
        new Certificates(directory);
        return Files.writeString(
                directory.resolve("proxy.pem"),
                Files.readString(directory.resolve("server.pem")) + Files.readString(directory.resolve("server.key")));
    }
}
