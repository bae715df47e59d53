package io.leveret.system.operations;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Cluster;
import io.leveret.system.harness.Machine;
import io.leveret.system.harness.Programs;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hardened hosts mount the temporary directory {@code noexec}, so no bundled native library can be loaded. */
class NoexecIT {
    @Test
    void nodeWithInterNodeTlsStarts(@TempDir Path dir) throws Exception {
        X509Bundle bundle = new CertificateBuilder()
                .subject("CN=node")
                .setIsCertificateAuthority(true)
                .addSanIpAddress(InetAddress.getByName("127.0.0.1"))
                .buildSelfSigned();
        String certificate = Files.writeString(dir.resolve("node.pem"), bundle.getCertificatePEM())
                .toString();
        String key = Files.writeString(dir.resolve("node.key"), bundle.getPrivateKeyPEM())
                .toString();
        String tmp = Files.createDirectory(dir.resolve("tmp")).toString();
        Map<String, String> env = Map.of(
                "LEVERET_JAR",
                Programs.node(BrokerCluster.HOME),
                "LEVERET_JAVA_OPTS",
                "-Xmx256m -XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + tmp,
                "LEVERET_DATA",
                dir.resolve("data").toString(),
                "LEVERET_SECRET",
                Cluster.SECRET,
                "LEVERET_TLS_CLUSTER",
                "true",
                "LEVERET_TLS_CERTIFICATE",
                certificate,
                "LEVERET_TLS_CA",
                certificate,
                "LEVERET_TLS_KEY",
                key);
        try (Machine machine = new Machine("noexec")) {
            String script = "mount -t tmpfs -o noexec none \"$1\" && exec \"$0\"";
            machine.start(
                    "node", env, "unshare", "--mount", "sh", "-c", script, BrokerCluster.HOME + "/bin/run-node", tmp);
            machine.awaitLog("node", "Server startup complete");
        }
    }
}
