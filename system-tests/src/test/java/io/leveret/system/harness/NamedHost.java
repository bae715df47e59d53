package io.leveret.system.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A machine of a {@link Lab} with its own host name and hosts file, and no DNS. Its node is set up as in the image. */
public final class NamedHost implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final String ENTER =
            "hostname $0; mount --bind hosts /etc/hosts;" + " mount --bind resolv.conf /etc/resolv.conf; exec \"$@\"";

    private final Lab lab;
    private final int number;
    private final Path directory;
    private final Map<String, String> env = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private String address;

    public record Result(int status, String output) {}

    public NamedHost(Lab lab, int number, Path parent) throws IOException {
        this.lab = lab;
        this.number = number;
        this.address = lab.address(number);
        this.directory = parent.resolve(name());
        Files.createDirectories(directory.resolve("mnesia"));
        Files.writeString(directory.resolve("rabbitmq.conf"), "loopback_users = none\n");
        Files.writeString(directory.resolve("resolv.conf"), "nameserver 127.0.0.1\n");
        setResolvable(this);
        env.put("LEVERET_SECRET", Cluster.SECRET);
        env.put("LEVERET_CONFIG_DIR", directory.toString());
        env.put("LEVERET_STATE_DIR", directory.toString());
        env.put("LEVERET_JAVA_OPTS", "-Xmx256m -XX:TieredStopAtLevel=1");
    }

    public String name() {
        return "mq" + number;
    }

    public String address() {
        return address;
    }

    /** Replaces the hosts file with the current addresses of these hosts. */
    public void setResolvable(NamedHost... hosts) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        Stream.of(hosts).distinct().forEach(host -> lines.add(host.address + " " + host.name()));
        Files.write(directory.resolve("hosts"), lines);
    }

    /** Takes the lab's address with this number. Hosts files are not updated. */
    public void changeAddress(int newNumber) throws Exception {
        address = lab.address(newNumber);
        shell("echo 1 >/proc/sys/net/ipv4/conf/eth0/arp_notify; ip addr flush dev eth0; ip link set eth0 down;"
                + " ip addr add " + address + "/24 dev eth0; ip link set eth0 up");
    }

    /** Enables inter-node TLS from the next start, with a certificate that has only a DNS name. */
    public void enableTls(X509Bundle authority, String dnsName) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=node")
                .addSanDnsName(dnsName)
                .buildIssuedBy(authority);
        writeSetting("LEVERET_TLS_CA", authority.getCertificatePEM());
        writeSetting("LEVERET_TLS_CERTIFICATE", own.getCertificatePEM());
        writeSetting("LEVERET_TLS_KEY", own.getPrivateKeyPEM());
        env.put("LEVERET_TLS_CLUSTER", "true");
    }

    private void writeSetting(String variable, String content) throws IOException {
        env.put(
                variable,
                Files.writeString(directory.resolve(variable), content).toString());
    }

    public Process start() throws IOException {
        return start(BrokerCluster.HOME);
    }

    public Process start(Path checkout) throws IOException {
        return launch(checkout.resolve("bin/run-node"), Map.of("LEVERET_JAR", Programs.node(checkout)));
    }

    public void startAdmin() throws IOException {
        launch(
                BrokerCluster.HOME.resolve("bin/run-admin"),
                Map.of("LEVERET_JAR", Programs.admin(BrokerCluster.HOME), "LEVERET_DATA", directory.toString()));
    }

    private Process launch(Path program, Map<String, String> settings) throws IOException {
        ProcessBuilder builder = command(program.toString())
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("log").toFile()));
        builder.environment().putAll(settings);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    public String log() throws IOException {
        return Files.readString(directory.resolve("log"));
    }

    /** Runs rabbitmqctl, which must succeed, and returns its output. */
    public String ctl(String... args) throws Exception {
        return requireSuccess(tryCtl(args));
    }

    public Result tryCtl(String... args) throws Exception {
        return run(BrokerCluster.HOME.resolve("bin/rabbitmqctl").toString(), args);
    }

    public void shell(String script) throws Exception {
        requireSuccess(run("sh", "-ec", script));
    }

    private static String requireSuccess(Result result) {
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private Result run(String program, String... args) throws Exception {
        Path output = directory.resolve("output");
        Process process = command(program, args).redirectOutput(output.toFile()).start();
        processes.add(process);
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s ends", List.of(args))
                .isTrue();
        return new Result(process.exitValue(), Files.readString(output));
    }

    private ProcessBuilder command(String program, String... args) {
        List<String> command = new ArrayList<>(lab.on(number));
        command.addAll(List.of("unshare", "--uts", "--mount", "sh", "-ec", ENTER, name(), program));
        command.addAll(List.of(args));
        ProcessBuilder builder =
                new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.matches("(LEVERET|RABBITMQ)_.*"));
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        builder.environment().putAll(env);
        return builder;
    }

    /** Connects as soon as the node accepts clients. */
    public Connection connect() {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(address);
        factory.setConnectionTimeout(2_000);
        factory.setAutomaticRecoveryEnabled(false);
        return await(name() + " serves")
                .atMost(TIMEOUT)
                .ignoreExceptions()
                .until(factory::newConnection, Connection::isOpen);
    }

    /** Kills all processes. The host can be started again. */
    @Override
    public void close() {
        processes.forEach(Processes::kill);
        processes.clear();
    }
}
