package io.leveret.admin.cluster;

import io.leveret.model.Causes;
import io.leveret.model.settings.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The control API addresses ({@code host:port}) of the nodes, and the secret that signs requests to them.
 *
 * @param secret empty if {@code secretFile} is used, and vice versa
 * @param requireTls whether to reject nodes that do not offer TLS
 * @param connectTimeout how long to wait for a connection before the next node is tried
 * @param commandTimeout timeout for changes and logins; must exceed a node's own consensus and backend timeouts
 */
@ConfigurationProperties("leveret")
public record ClusterSettings(
        @DefaultValue("127.0.0.1:15681") List<String> nodes,
        @DefaultValue("") String secret,
        @DefaultValue("") String secretFile,
        @DefaultValue("false") boolean requireTls,
        @DefaultValue("2s") Duration connectTimeout,
        @DefaultValue("10s") Duration queryTimeout,
        @DefaultValue("30s") Duration commandTimeout) {

    /** Returns the cluster secret, or throws if none is available. As on the nodes, the file takes precedence. */
    public String sharedSecret() {
        if (secretFile.isBlank()) {
            if (!secret.isBlank()) {
                return secret.strip();
            }
            throw new IllegalStateException(
                    "set LEVERET_SECRET_FILE or LEVERET_SECRET: the nodes refuse requests without the cluster's secret");
        }
        try {
            return SecretFile.read(Path.of(secretFile.strip()));
        } catch (IOException e) {
            throw new IllegalStateException("LEVERET_SECRET_FILE: " + Causes.cannotRead(secretFile, e), e);
        }
    }
}
