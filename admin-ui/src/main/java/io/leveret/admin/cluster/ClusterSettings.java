package io.leveret.admin.cluster;

import io.leveret.model.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The addresses of the nodes, and the secret that signs requests to them.
 *
 * @param nodes control addresses, {@code host:port}
 * @param secret the secret itself; empty when it is in a file
 * @param secretFile the file that contains the secret; empty if {@code secret} is used
 * @param requireTls whether to reject nodes that do not offer TLS
 * @param connectTimeout how long to wait for a connection before the next node is tried
 * @param queryTimeout how long to wait for a query's response
 * @param commandTimeout timeout for a change or login; longer than a node's own timeouts for consensus and for
 *     authentication backends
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

    /**
     * Returns the cluster secret. As on the nodes, the file takes precedence over the setting.
     *
     * @throws IllegalStateException when neither the secret nor a readable file is given
     */
    public String sharedSecret() {
        if (secretFile.isBlank()) {
            if (!secret.isBlank()) {
                return secret.strip();
            }
            throw new IllegalStateException(
                    "set LEVERET_SECRET_FILE or LEVERET_SECRET: the nodes refuse requests without the cluster's secret");
        }
        try {
            return Files.readString(Path.of(secretFile)).strip();
        } catch (IOException e) {
            throw new IllegalStateException("LEVERET_SECRET_FILE: " + Causes.cannotRead(secretFile, e), e);
        }
    }
}
