package io.leveret.system.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.system.harness.BrokerCluster;
import io.leveret.system.harness.Processes;
import io.leveret.system.harness.Requirement;
import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.BasicAttributes;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.awaitility.Awaitility;

/** Debian's OpenLDAP server on loopback, with the users and groups of {@code ldap/directory.ldif}. */
public final class Slapd implements AutoCloseable {
    public static final String BASE = "dc=example,dc=test";
    public static final String PEOPLE = "ou=people," + BASE;
    public static final String GROUPS = "ou=groups," + BASE;

    /** An account that may search. Its password is that of the name "service". */
    public static final String SERVICE = "cn=service," + BASE;

    private static final String PROGRAM = "/usr/sbin/slapd";
    private static final Path FILES = BrokerCluster.HOME.resolve("system-tests/src/test/resources/ldap");

    private final String host;
    private final List<Integer> ports;
    private final String tls;
    private final Path directory;
    private volatile Process process;

    private Slapd(String host, List<Integer> ports, String tls) throws Exception {
        Requirement.needs("slapd", PROGRAM, "-VV");
        this.host = host;
        this.ports = ports;
        this.tls = tls;
        directory = Files.createTempDirectory(
                Files.createDirectories(BrokerCluster.HOME.resolve("system-tests/target/clusters")), "slapd-");
        Files.createDirectory(directory.resolve("data"));
        Files.writeString(directory.resolve("slapd.conf"), tls + Files.readString(FILES.resolve("slapd.conf")));
        process = run("-T", "add", "-l", FILES.resolve("directory.ldif").toString());
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "end of slapd"));
        assertThat(process.waitFor()).as(() -> BrokerCluster.lastLines(log())).isZero();
        restart();
    }

    /** Starts a server without TLS, and waits until it listens. */
    public static Slapd start() throws Exception {
        return new Slapd("127.0.0.1", FreePorts.choose(2), "");
    }

    /**
     * As {@link #start}, with StartTLS, and LDAPS on {@link #tlsPort}.
     *
     * @param certificates the directory of {@link io.leveret.system.harness.Certificates}
     */
    public static Slapd startWithTls(Path certificates) throws Exception {
        return new Slapd(
                "127.0.0.1",
                FreePorts.choose(2),
                "TLSCertificateFile %1$s/server.pem\nTLSCertificateKeyFile %1$s/server.key\n".formatted(certificates));
    }

    /** Starts another server with the same ports on 127.0.0.2, because all LDAP servers of a broker have one port. */
    public Slapd startReplica() throws Exception {
        return new Slapd("127.0.0.2", ports, tls);
    }

    public static String password(String uid) {
        return uid + "-secret";
    }

    public String host() {
        return host;
    }

    public int port() {
        return ports.get(0);
    }

    public int tlsPort() {
        return ports.get(1);
    }

    /** Lines for rabbitmq.conf that name this server, and bind as {@code uid=NAME} among the people. */
    public String settings() {
        return """
                auth_ldap.servers.1 = %s
                auth_ldap.port = %d
                auth_ldap.user_dn_pattern = uid=${username},%s
                """.formatted(host, port(), PEOPLE);
    }

    private Process run(String... options) throws IOException {
        // slapd allocates memory for each file that it may open, and containers allow a billion.
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "ulimit -n 1024; exec \"$@\"", "sh", PROGRAM);
        builder.command().addAll(List.of(options));
        builder.command().addAll(List.of("-f", "slapd.conf"));
        return builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                .start();
    }

    /** Starts the server after {@link #stop}, with its data and ports. */
    public void restart() throws IOException {
        String urls = "ldap://" + host + ":" + port() + (tls.isEmpty() ? "" : " ldaps://" + host + ":" + tlsPort());
        process = run("-d", "stats", "-h", urls);
        Awaitility.await("slapd listens, see " + log()).until(() -> !process.isAlive() || isListening());
        assertThat(process.isAlive()).as(() -> BrokerCluster.lastLines(log())).isTrue();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(host, port())) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** kill -9: its connections close, and new ones are refused. */
    public void stop() {
        Processes.kill(process);
    }

    /** SIGSTOP: connections are still accepted, and nothing is answered. */
    public void freeze() throws Exception {
        signal("-STOP");
    }

    public void thaw() throws Exception {
        signal("-CONT");
    }

    private void signal(String signal) throws Exception {
        Process kill = new ProcessBuilder("kill", signal, String.valueOf(process.pid())).start();
        assertThat(kill.waitFor()).isZero();
    }

    /** The number of binds so far, successful or not, with a name that contains this text. */
    public long binds(String part) throws IOException {
        return Files.readAllLines(log(), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.contains(" BIND dn=") && line.contains(" method=") && line.contains(part))
                .count();
    }

    /** Adds a user to a group, or removes it. A group must keep one member. */
    public void setMember(String group, String uid, boolean isMember) throws NamingException {
        int operation = isMember ? DirContext.ADD_ATTRIBUTE : DirContext.REMOVE_ATTRIBUTE;
        asRoot(root ->
                root.modifyAttributes("cn=" + group + "," + GROUPS, operation, new BasicAttributes("member", dn(uid))));
    }

    /** Adds a user with the usual {@link #password}. */
    public void add(String uid) throws NamingException {
        BasicAttributes entry = new BasicAttributes("objectClass", "inetOrgPerson");
        entry.put("cn", uid);
        entry.put("sn", uid);
        entry.put("userPassword", password(uid));
        asRoot(root -> root.createSubcontext(dn(uid), entry).close());
    }

    public void setPassword(String uid, String password) throws NamingException {
        asRoot(root -> root.modifyAttributes(
                dn(uid), DirContext.REPLACE_ATTRIBUTE, new BasicAttributes("userPassword", password)));
    }

    /** Deletes a user's entry. Its groups still list it. */
    public void delete(String uid) throws NamingException {
        asRoot(root -> root.destroySubcontext(dn(uid)));
    }

    private static String dn(String uid) {
        return "uid=" + uid + "," + PEOPLE;
    }

    private interface Update {
        void apply(DirContext root) throws NamingException;
    }

    private void asRoot(Update update) throws NamingException {
        DirContext root = new InitialDirContext(new Hashtable<>(Map.of(
                Context.INITIAL_CONTEXT_FACTORY,
                "com.sun.jndi.ldap.LdapCtxFactory",
                Context.PROVIDER_URL,
                "ldap://" + host + ":" + port(),
                Context.SECURITY_PRINCIPAL,
                "cn=root," + BASE,
                Context.SECURITY_CREDENTIALS,
                password("root"))));
        try {
            update.apply(root);
        } finally {
            root.close();
        }
    }

    private Path log() {
        return directory.resolve("slapd.log");
    }

    @Override
    public void close() {
        stop();
    }
}
