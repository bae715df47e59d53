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
 * The settings of TLS.
 *
 * @param listeners for AMQP with TLS; empty: only the nodes use TLS
 * @param isForCluster whether links, Raft and the control API use TLS, too
 * @param isRequired whether this node refuses to call a control API without TLS
 */
public record TlsSettings(
        List<InetSocketAddress> listeners,
        TlsFiles files,
        ClientCertificates clientCertificates,
        UserNameSource loginFrom,
        List<String> versions,
        boolean isForCluster,
        boolean isRequired) {

    private static final String PORT = "LEVERET_TLS_PORT";
    private static final String KEY = "LEVERET_TLS_KEY";
    private static final String CERTIFICATE = "LEVERET_TLS_CERTIFICATE";
    private static final String KEYSTORE = "LEVERET_TLS_KEYSTORE";
    private static final String PASSWORD = "LEVERET_TLS_PASSWORD";
    private static final String CA = "LEVERET_TLS_CA";
    private static final String VERIFY = "LEVERET_TLS_VERIFY_PEER";
    private static final String NEED = "LEVERET_TLS_FAIL_IF_NO_PEER_CERT";
    private static final String LOGIN_FROM = "LEVERET_TLS_LOGIN_FROM";
    private static final String CLUSTER = "LEVERET_TLS_CLUSTER";
    private static final String REQUIRE = PlainNodeException.SETTING;
    private static final String VERSIONS = "LEVERET_TLS_VERSIONS";
    private static final List<String> FURTHER =
            List.of(PORT, KEY, PASSWORD, CA, VERIFY, NEED, LOGIN_FROM, CLUSTER, VERSIONS);

    /** Null when TLS is not configured. @throws ConfigException when the settings contradict each other */
    static @Nullable TlsSettings read(EnvironmentSettings settings) {
        if (settings.flag(REQUIRE) && !settings.flag(CLUSTER)) {
            throw new ConfigException(REQUIRE + "=true needs " + CLUSTER + "=true");
        }
        Path certificate = path(settings, CERTIFICATE);
        Path keyStore = path(settings, KEYSTORE);
        Path chain = certificate == null ? keyStore : certificate;
        if (chain == null) {
            FURTHER.stream()
                    .filter(name -> settings.given(name) != null)
                    .findFirst()
                    .ifPresent(name -> {
                        throw new ConfigException(name + " has no effect without " + CERTIFICATE + " or " + KEYSTORE);
                    });
            return null;
        }
        Path key = path(settings, KEY);
        if (certificate != null && (key == null || keyStore != null)) {
            throw new ConfigException(CERTIFICATE + " requires " + KEY + ", and cannot be combined with " + KEYSTORE);
        }
        if (keyStore != null && key != null) {
            throw new ConfigException(KEYSTORE + " and " + KEY + " are mutually exclusive");
        }
        Path authorities = path(settings, CA);
        boolean isVerified = settings.flag(VERIFY);
        if ((isVerified || settings.flag(CLUSTER)) != (authorities != null)) {
            throw new ConfigException(CA + " must be set if, and only if, " + VERIFY + "=true or " + CLUSTER + "=true");
        }
        if (settings.flag(NEED) && !isVerified) {
            throw new ConfigException(NEED + "=true has no effect without " + VERIFY + "=true");
        }
        return new TlsSettings(
                settings.listeners(PORT, 5_671),
                new TlsFiles(chain, key, settings.given(PASSWORD), authorities),
                clientCertificates(isVerified, settings.flag(NEED)),
                loginFrom(settings.text(LOGIN_FROM, "distinguished_name")),
                versions(settings, VERSIONS),
                settings.flag(CLUSTER),
                settings.flag(REQUIRE));
    }

    static boolean hasCertificate(EnvironmentSettings settings) {
        return settings.given(CERTIFICATE) != null || settings.given(KEYSTORE) != null;
    }

    /** Java matches no certificate with a host name that has an underscore, so such nodes would never meet. */
    static void checkHosts(EnvironmentSettings settings, List<MemberAddress> members) {
        for (MemberAddress each : members) {
            if (each.host().contains("_") && settings.flag(CLUSTER)) {
                throw new ConfigException(
                        CLUSTER + ": a certificate cannot name the host " + each.host()
                                + ", because it has an underscore. Give the nodes other host names, or addresses, in LEVERET_INITIAL_MEMBERS");
            }
        }
    }

    static ClientCertificates clientCertificates(boolean isVerified, boolean isNeeded) {
        if (!isVerified) {
            return ClientCertificates.NOT_ASKED;
        }
        return isNeeded ? ClientCertificates.NEEDED : ClientCertificates.WANTED;
    }

    /** For listeners with these settings. */
    TlsConfig on(List<InetSocketAddress> addresses, TlsMaterial material, Executor handshakes) {
        return new TlsConfig(addresses, material::context, clientCertificates, loginFrom, versions, handshakes);
    }

    /** The versions of TLS that this variable allows. */
    static List<String> versions(EnvironmentSettings settings, String name) {
        return settings.words(name, String.join(",", TlsProtocols.VERSIONS)).stream()
                .map(word -> version(name, word))
                .toList();
    }

    private static String version(String name, String word) {
        return TlsProtocols.VERSIONS.stream()
                .filter(word::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() ->
                        new ConfigException(name + ": " + Values.invalid("TLS version", word, "TLSv1.3 or TLSv1.2")));
    }

    private static UserNameSource loginFrom(String word) {
        for (UserNameSource each : UserNameSource.values()) {
            if (each.name().toLowerCase(Locale.ROOT).equals(word)) {
                return each;
            }
        }
        throw new ConfigException(
                LOGIN_FROM + ": " + Values.invalid("value", word, "distinguished_name or common_name"));
    }

    private static @Nullable Path path(EnvironmentSettings settings, String name) {
        String given = settings.given(name);
        return given == null ? null : Path.of(given).toAbsolutePath();
    }

    @Override
    public String toString() {
        return "TlsSettings[listeners=" + listeners + "]";
    }
}
