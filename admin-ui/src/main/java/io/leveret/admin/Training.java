package io.leveret.admin;

import io.leveret.admin.history.History;
import io.leveret.admin.history.StatisticsSample.Sample;
import io.leveret.admin.history.StatisticsSampler;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Training run for class data sharing: starts an admin, exercises it and stops it, so that {@code bin/prepare-admin}
 * can archive the loaded classes. It uses a free loopback port, and does not touch the real database or nodes.
 */
public final class Training {
    private static final String LOOPBACK = "127.0.0.1";
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final List<String> PATHS = List.of(
            "/actuator/health/readiness",
            "/",
            "/login",
            "/leveret.css",
            "/api/overview",
            "/api/index.html",
            "/api/openapi.json",
            "/metrics");

    private Training() {}

    /** Runs the training. The only argument is an empty temporary directory, which the caller deletes. */
    public static void main(String[] args) throws IOException {
        int port = freePort();
        try (ConfigurableApplicationContext admin = SpringApplication.run(
                AdminApplication.class,
                "--server.address=" + LOOPBACK,
                "--server.port=" + port,
                // Connect to this process in place of a broker. The requests fail, but load all client classes.
                "--leveret.nodes=" + LOOPBACK + ":" + port,
                "--leveret.secret=training",
                "--leveret.secret-file=",
                "--spring.datasource.url=jdbc:h2:file:"
                        + Path.of(args[0], "history").toAbsolutePath())) {
            for (String path : PATHS) {
                get(URI.create("http://" + LOOPBACK + ":" + port + path));
            }
            admin.getBean(History.class).newest(1);
            StatisticsSampler sampler = admin.getBean(StatisticsSampler.class);
            sampler.persist(new Sample(Instant.EPOCH, 0, 0, 0, 0, 0));
            sampler.samplesForLast(Duration.ofDays(1));
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(LOOPBACK))) {
            return socket.getLocalPort();
        }
    }

    private static void get(URI uri) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        boolean isError = connection.getResponseCode() >= HttpURLConnection.HTTP_BAD_REQUEST;
        try (InputStream body = isError ? connection.getErrorStream() : connection.getInputStream()) {
            if (body != null) {
                body.readAllBytes();
            }
        }
    }
}
