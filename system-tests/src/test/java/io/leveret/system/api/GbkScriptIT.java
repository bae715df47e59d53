package io.leveret.system.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.OnSharedCluster;
import java.io.OutputStream;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;

/** Runs the tools from shell scripts whose encoding is not that of the locale. */
@OnSharedCluster
class GbkScriptIT {
    private static final Charset GBK = Charset.forName("GBK");

    @Test
    void noToolStoresAnUndecodableArgument() throws Exception {
        Cluster cluster = Cluster.shared();
        String admin = "python3 admin-ui/src/main/resources/cli/rabbitmqadmin -U " + cluster.adminUrl();

        assertThat(run(cluster, "bin/rabbitmqctl add_user gbk 密码", GBK)).contains("argument 3 is not valid");
        assertThat(run(cluster, admin + " declare user name=gbk tags= password=密码", GBK))
                .contains("not valid utf-8");
        assertThat(run(cluster, admin + " publish routing_key=q payload=订单", GBK))
                .contains("not valid utf-8");
        assertThat(cluster.api("GET", "/api/users/gbk", "").status()).isEqualTo(404);
        assertThat(cluster.api("PUT", "/api/queues/%2F/%B6%A9%B5%A5", "{}").status())
                .isEqualTo(400);
    }

    @Test
    void onlyALiteralReplacementCharacterNamesAnObjectThatHasIt() throws Exception {
        Cluster cluster = Cluster.shared();
        String path = "/api/queues/%2F/%EF%BF%BD%EF%BF%BD";
        assertThat(cluster.api("PUT", path, "{}").status()).isEqualTo(201);

        assertThat(run(cluster, "bin/rabbitmqctl delete_queue 订", GBK)).contains("argument 2 is not valid");
        run(cluster, "bin/rabbitmqctl delete_queue \uFFFD\uFFFD", UTF_8);

        assertThat(cluster.api("GET", path, "").status()).isEqualTo(404);
    }

    private static String run(Cluster cluster, String script, Charset encoding) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder("sh").directory(Cluster.HOME.toFile()).redirectErrorStream(true);
        builder.environment().putAll(cluster.commandEnvironment(1));
        builder.environment().put("LC_ALL", "C.UTF-8");
        Process shell = builder.start();
        try (OutputStream in = shell.getOutputStream()) {
            in.write(script.getBytes(encoding));
        }
        return new String(shell.getInputStream().readAllBytes(), UTF_8);
    }
}
