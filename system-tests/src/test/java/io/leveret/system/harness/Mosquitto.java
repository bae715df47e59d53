package io.leveret.system.harness;

import static org.awaitility.Awaitility.await;

import io.leveret.testing.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Debian's Mosquitto on a loopback port, without logins or persistence. */
public final class Mosquitto implements AutoCloseable {
    private static final String PROGRAM = "/usr/sbin/mosquitto";

    private final int port = FreePorts.choose(1).get(0);
    private final Process process;

    /** Returns once it accepts connections. The configuration and the log are written to the directory. */
    public Mosquitto(Path directory, String... settings) throws Exception {
        Requirement.needs("Debian's mosquitto", "/usr/bin/test", "-x", PROGRAM);
        List<String> lines = new ArrayList<>(
                List.of("listener " + port + " 127.0.0.1", "allow_anonymous true", "set_tcp_nodelay true"));
        lines.addAll(List.of(settings));
        Path config = Files.write(directory.resolve("mosquitto.conf"), lines);
        process = new ProcessBuilder(PROGRAM, "-c", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mosquitto.out").toFile())
                .start();
        try {
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .ignoreException(ConnectException.class)
                    .untilAsserted(this::connect);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void connect() throws IOException {
        new Socket(InetAddress.getLoopbackAddress(), port).close();
    }

    public int port() {
        return port;
    }

    @Override
    public void close() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }
}
