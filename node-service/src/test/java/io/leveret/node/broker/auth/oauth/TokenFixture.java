package io.leveret.node.broker.auth.oauth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.leveret.node.broker.auth.Account;
import io.leveret.node.broker.auth.AuthBackend;
import io.leveret.node.broker.auth.LoginResult;
import io.leveret.node.config.BackendsOfFiles;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.Signature;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** A backend with a clock of its own, and tokens that are signed without the library under test. */
abstract class TokenFixture {
    static final long NOW = 1_800_000_000L;
    static final JsonMapper JSON = new JsonMapper();
    static final X509Bundle SIGNER = certificate();
    static final X509Bundle STRANGER = certificate();

    final AtomicLong clock = new AtomicLong(NOW * 1_000);
    final Map<String, String> variables = new HashMap<>();
    final List<String> notes = new CopyOnWriteArrayList<>();

    @TempDir
    Path directory;

    AuthBackend backend;
    /** The lines that were logged when the backend was opened. */
    String warnings = "";

    private static X509Bundle certificate() {
        try {
            return new CertificateBuilder()
                    .subject("CN=localhost")
                    .addSanDnsName("localhost")
                    .rsa2048()
                    .setIsCertificateAuthority(true)
                    .buildSelfSigned();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @AfterEach
    void closeBackend() {
        if (backend != null) {
            backend.close();
        }
    }

    void open(String conf, String advanced) throws IOException {
        closeBackend();
        Logger logger = (Logger) LoggerFactory.getLogger("io.leveret.node.config");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            backend = new BackendsOfFiles(directory, variables, clock::get)
                    .open("oauth2", "auth_oauth2.resource_server_id = rabbitmq\n" + conf, advanced);
        } finally {
            logger.detachAppender(log);
        }
        warnings = log.list.stream().map(ILoggingEvent::getFormattedMessage).collect(Collectors.joining("\n"));
    }

    /** With the public key of {@link #SIGNER} as k1. */
    void openWithKey(String conf, String advanced) throws IOException {
        open("auth_oauth2.signing_keys.k1 = " + file(pem(SIGNER.getKeyPair())) + "\n" + conf, advanced);
    }

    Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "key", ""), text);
    }

    static String pem(KeyPair pair) {
        return "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
    }

    /** Valid claims, changed by pairs of name and value. Null removes a claim. */
    static Map<String, Object> claims(Object... changes) {
        Map<String, Object> claims = new HashMap<>(Map.of("aud", "rabbitmq", "sub", "ann", "exp", NOW + 999_000));
        for (int i = 0; i < changes.length; i += 2) {
            claims.put((String) changes[i], changes[i + 1]);
        }
        claims.values().removeIf(each -> each == null);
        return claims;
    }

    static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    static String unsigned(Map<String, ?> header, Object claims) {
        return encoded(JSON.writeValueAsBytes(header)) + "." + encoded(JSON.writeValueAsBytes(claims));
    }

    static String signed(String input, String algorithm, KeyPair key) throws Exception {
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key.getPrivate());
        signer.update(input.getBytes(UTF_8));
        return input + "." + encoded(signer.sign());
    }

    static String token(String keyId, X509Bundle signer, Object claims) throws Exception {
        return signed(
                unsigned(Map.of("alg", "RS256", "typ", "at+jwt", "kid", keyId), claims),
                "SHA256withRSA",
                signer.getKeyPair());
    }

    static String token(Object... changes) throws Exception {
        return token("k1", SIGNER, claims(changes));
    }

    LoginResult logIn(String token) throws Exception {
        notes.clear();
        LoginResult result = backend.authenticate("ignored", token.getBytes(UTF_8), notes::add)
                .toCompletableFuture()
                .get(60, TimeUnit.SECONDS);
        assertThat(result + " " + notes).doesNotContain(token);
        return result;
    }

    Account accepted(String token) throws Exception {
        LoginResult result = logIn(token);
        assertThat(result).isInstanceOf(LoginResult.Accepted.class);
        return ((LoginResult.Accepted) result).account();
    }

    String refusal(String token) throws Exception {
        LoginResult result = logIn(token);
        assertThat(result).isInstanceOf(LoginResult.Refused.class);
        return ((LoginResult.Refused) result).reason();
    }
}
