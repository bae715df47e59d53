package io.leveret.node.config;

import io.leveret.model.MemberAddress;
import io.leveret.model.Values;
import io.leveret.model.control.PlainNodeException;
import io.leveret.node.clients.TlsConfig;
import io.leveret.node.clients.TlsConfig.ClientCertificates;
import io.leveret.node.clients.TlsConfig.UserNameSource;
import io.leveret.node.tls.TlsFiles;
import io.leveret.node.tls.TlsMaterial;
import io.leveret.node.tls.TlsProtocols;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings.
 *
 * @param listeners the AMQP listeners with TLS; empty if TLS is used only between nodes
 * @param isClusterTls whether inter-node links, Raft and the control API also use TLS
 * @param isRequired whether this node refuses to call another node's control API without TLS
 */
public record TlsSettings(
        List<InetSocketAddress> listeners,
        TlsFiles files,
        ClientCertificates clientCertificates,
        UserNameSource loginFrom,
        List<String> versions,
        boolean isClusterTls,
        boolean isRequired) {

    private static final String PORT = "LEVERET_TLS_PORT";
    private static final String KEY = "LEVERET_TLS_KEY";
    private static final String CERTIFICATE = "LEVERET_TLS_CERTIFICATE";
    private static final String KEYSTORE = "LEVERET_TLS_KEYSTORE";
    private static final String PASSWORD = "LEVERET_TLS_PASSWORD";
    private static final String CA = "LEVERET_TLS_CA";
    private static final String VERIFY_PEER = "LEVERET_TLS_VERIFY_PEER";
    private static final String FAIL_IF_NO_PEER_CERT = "LEVERET_TLS_FAIL_IF_NO_PEER_CERT";
    private static final String LOGIN_FROM = "LEVERET_TLS_LOGIN_FROM";
    private static final String CLUSTER = "LEVERET_TLS_CLUSTER";
    private static final String REQUIRE = PlainNodeException.SETTING;
    private static final String VERSIONS = "LEVERET_TLS_VERSIONS";
    private static final List<String> DEPENDENT_VARIABLES =
            List.of(PORT, KEY, PASSWORD, CA, VERIFY_PEER, FAIL_IF_NO_PEER_CERT, LOGIN_FROM, CLUSTER, VERSIONS);

    /** Returns null if TLS is not configured. Throws {@link ConfigException} if the settings contradict each other. */
    static @Nullable TlsSettings read(EnvironmentSettings env) {
        if (env.flag(REQUIRE) && !env.flag(CLUSTER)) {
            throw new ConfigException(REQUIRE + "=true needs " + CLUSTER + "=true");
        }
        Path certificate = path(env, CERTIFICATE);
        Path keyStore = path(env, KEYSTORE);
        Path chain = certificate == null ? keyStore : certificate;
        if (chain == null) {
            DEPENDENT_VARIABLES.stream()
                    .filter(name -> env.optional(name) != null)
                    .findFirst()
                    .ifPresent(name -> {
                        throw new ConfigException(name + " has no effect without " + CERTIFICATE + " or " + KEYSTORE);
                    });
            return null;
        }
        Path key = path(env, KEY);
        if (certificate != null && (key == null || keyStore != null)) {
            throw new ConfigException(CERTIFICATE + " requires " + KEY + ", and cannot be combined with " + KEYSTORE);
        }
        if (keyStore != null && key != null) {
            throw new ConfigException(KEYSTORE + " and " + KEY + " are mutually exclusive");
        }
        Path caFile = path(env, CA);
        boolean verifyPeer = env.flag(VERIFY_PEER);
        if ((verifyPeer || env.flag(CLUSTER)) != (caFile != null)) {
            throw new ConfigException(
                    CA + " must be set if, and only if, " + VERIFY_PEER + "=true or " + CLUSTER + "=true");
        }
        if (env.flag(FAIL_IF_NO_PEER_CERT) && !verifyPeer) {
            throw new ConfigException(FAIL_IF_NO_PEER_CERT + "=true has no effect without " + VERIFY_PEER + "=true");
        }
        return new TlsSettings(
                env.listeners(PORT, 5_671),
                new TlsFiles(chain, key, env.optional(PASSWORD), caFile),
                clientCertificates(verifyPeer, env.flag(FAIL_IF_NO_PEER_CERT)),
                userNameSource(env),
                versions(env, VERSIONS),
                env.flag(CLUSTER),
                env.flag(REQUIRE));
    }

    static boolean hasCertificate(EnvironmentSettings env) {
        return env.optional(CERTIFICATE) != null || env.optional(KEYSTORE) != null;
    }

    /** If inter-node TLS is on, rejects host names with an underscore, which Java cannot match to a certificate. */
    static void checkHosts(EnvironmentSettings env, List<MemberAddress> members) {
        for (MemberAddress address : members) {
            if (address.host().contains("_") && env.flag(CLUSTER)) {
                throw new ConfigException(
                        CLUSTER + ": a certificate cannot name the host " + address.host()
                                + ", because it has an underscore. Give the nodes other host names, or addresses, in LEVERET_INITIAL_MEMBERS");
            }
        }
    }

    static ClientCertificates clientCertificates(boolean verifyPeer, boolean failIfNoPeerCert) {
        if (!verifyPeer) {
            return ClientCertificates.NONE;
        }
        return failIfNoPeerCert ? ClientCertificates.REQUIRED : ClientCertificates.OPTIONAL;
    }

    /** Returns the TLS configuration for listeners on the given addresses. */
    TlsConfig listenerConfig(List<InetSocketAddress> addresses, TlsMaterial material, Executor handshakeExecutor) {
        return new TlsConfig(addresses, material::context, clientCertificates, loginFrom, versions, handshakeExecutor);
    }

    /** Returns the TLS versions that the given environment variable enables. */
    static List<String> versions(EnvironmentSettings env, String name) {
        return env.list(name, String.join(",", TlsProtocols.VERSIONS)).stream()
                .map(value -> parseVersion(name, value))
                .toList();
    }

    private static String parseVersion(String name, String value) {
        return TlsProtocols.VERSIONS.stream()
                .filter(value::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        new ConfigException(name + ": " + Values.invalid("TLS version", value, "TLSv1.3 or TLSv1.2")));
    }

    static UserNameSource userNameSource(EnvironmentSettings env) {
        String value = env.string(LOGIN_FROM, "distinguished_name");
        for (UserNameSource source : UserNameSource.values()) {
            if (source.name().toLowerCase(Locale.ROOT).equals(value)) {
                return source;
            }
        }
        throw new ConfigException(
                LOGIN_FROM + ": " + Values.invalid("value", value, "distinguished_name or common_name"));
    }

    private static @Nullable Path path(EnvironmentSettings env, String name) {
        String value = env.optional(name);
        return value == null ? null : Path.of(value).toAbsolutePath();
    }

    @Override
    public String toString() {
        return "TlsSettings[listeners=" + listeners + "]";
    }
}
