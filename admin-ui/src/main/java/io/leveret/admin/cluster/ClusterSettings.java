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
 * @param secretFile the file with the secret; empty when {@code secret} has it
 * @param requireTls whether a node that offers no TLS is refused
 * @param connectTimeout how long to wait for a connection before the next node is tried
 * @param queryTimeout how long to wait for the answer to a query
 * @param commandTimeout how long to wait for the answer to a change or a login; longer than a node waits for the
 *     cluster's agreement, or for its authentication backends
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
     * The secret from the file, or else from the setting. The nodes use the same order.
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
