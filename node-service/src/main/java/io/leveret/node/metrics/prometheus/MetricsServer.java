package io.leveret.node.metrics.prometheus;

import io.leveret.model.server.AnyHostName;
import io.leveret.model.server.PemFile;
import io.leveret.node.runtime.ListenException;
import io.leveret.node.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.coyote.AbstractProtocol;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Compression;
import org.springframework.boot.web.server.Ssl;
import org.springframework.boot.web.server.WebServer;
import org.springframework.boot.web.server.WebServerException;

/**
 * The HTTP servers for metrics. They are unauthenticated, so they share no threads or sockets with the control API,
 * which no filter mistake can then expose. Not thread-safe. Each port serves at most {@link #MAX_CONCURRENT_SCRAPES}
 * concurrent requests and {@link #MAX_SOCKETS} connections.
 */
public final class MetricsServer implements AutoCloseable {
    /** Limited because each scrape holds the statistics of all queues and channels in memory. Further requests wait. */
    private static final int MAX_CONCURRENT_SCRAPES = 3;

    /** Maximum connections per port. They use file descriptors that the AMQP server leaves in reserve. */
    private static final int MAX_SOCKETS = 64;

    private static final int IDLE_TIMEOUT_MILLIS = 10_000;

    private final List<WebServer> servers = new ArrayList<>();
    private final JvmMetrics jvmMetrics = new JvmMetrics();

    /**
     * Opens the ports. Each supplier returns empty while its value is unavailable, e.g. if the broker is stopped.
     *
     * @throws IllegalStateException if a port is in use, or a certificate is unusable
     */
    public MetricsServer(
            List<MetricsEndpoint> endpoints,
            Supplier<Optional<BrokerMetrics>> brokerMetrics,
            Supplier<Optional<Long>> setAsideCount,
            Supplier<Map<String, Long>> clockOffsets) {
        for (MetricsEndpoint endpoint : endpoints) {
            MetricsServlet servlet =
                    new MetricsServlet(endpoint, brokerMetrics, setAsideCount, clockOffsets, jvmMetrics);
            try {
                WebServer server = createFactory(endpoint)
                        .getWebServer(context ->
                                context.addServlet("metrics", servlet).addMapping("/*"));
                servers.add(server);
                server.start();
            } catch (WebServerException | IllegalStateException | UncheckedIOException e) {
                close();
                String setting = endpoint.tls() == null ? "LEVERET_METRICS_PORT" : "LEVERET_METRICS_TLS_PORT";
                throw new ListenException(
                        "metrics", endpoint.address(), e, "Set " + setting + " to another port, or to none");
            }
        }
    }

    private static TomcatServletWebServerFactory createFactory(MetricsEndpoint endpoint) {
        TomcatServletWebServerFactory factory =
                new TomcatServletWebServerFactory(endpoint.address().getPort());
        factory.setProtocol(AnyHostName.class.getName());
        factory.setAddress(endpoint.address().getAddress());
        Compression compression = new Compression();
        compression.setEnabled(true);
        factory.setCompression(compression);
        TlsFiles tls = endpoint.tls();
        if (tls != null) {
            factory.setSsl(sslConfig(tls, endpoint.tlsVersions()));
        }
        factory.addConnectorCustomizers(connector -> {
            AbstractProtocol<?> protocol = (AbstractProtocol<?>) connector.getProtocolHandler();
            protocol.setMinSpareThreads(1);
            protocol.setMaxThreads(MAX_CONCURRENT_SCRAPES);
            protocol.setMaxConnections(MAX_SOCKETS);
            protocol.setConnectionTimeout(IDLE_TIMEOUT_MILLIS);
        });
        return factory;
    }

    private static Ssl sslConfig(TlsFiles files, List<String> versions) {
        Ssl ssl = new Ssl();
        ssl.setEnabledProtocols(versions.toArray(String[]::new));
        ssl.setCertificate(PemFile.read(files.certificate()));
        try {
            ssl.setCertificatePrivateKey(Objects.requireNonNull(files.pemKey()).read());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Path caFile = files.authorities();
        if (caFile != null) {
            ssl.setTrustCertificate(PemFile.read(caFile));
            ssl.setClientAuth(Ssl.ClientAuth.NEED);
        }
        return ssl;
    }

    @Override
    public void close() {
        for (WebServer server : servers) {
            server.stop();
            server.destroy();
        }
        jvmMetrics.close();
    }
}
