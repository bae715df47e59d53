package io.leveret.ctl;

import com.sun.net.httpserver.HttpServer;
import io.leveret.ctl.client.ControlClient;
import io.leveret.model.api.Operations;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Runs common commands against a loopback stub node, so that {@code bin/leveretctl} can build its CDS archive. */
public final class Training {
    private static final byte[] STUB_RESPONSE = """
            [{"name": "a", "running": true, "messages": 1, "rate": 0.5, "tags": [], "ports": [],
              "definition": {"a": null}}]""".getBytes(StandardCharsets.UTF_8);

    private static final List<String> COMMANDS = List.of(
            "-q ping",
            "status",
            "cluster_status",
            "check_running",
            "check_local_alarms",
            "list_queues",
            "list_users",
            "list_vhosts",
            "list_policies --formatter json",
            "add_user a b",
            "set_permissions a b c d",
            "set_policy a b {'c':1}",
            "log_tail",
            "help",
            CommandCompleter.OPTION + " -p / purge_queue a");

    private Training() {}

    public static void main(String[] args) throws IOException {
        SecurityProviders.preferHmac();
        HttpServer node = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        node.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, STUB_RESPONSE.length);
            exchange.getResponseBody().write(STUB_RESPONSE);
            exchange.close();
        });
        node.start();
        try (PrintStream nullStream = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8)) {
            Map<String, String> settings = Map.of(
                    "RABBITMQ_ERLANG_COOKIE",
                    "training",
                    "LEVERET_CONTROL",
                    "127.0.0.1:" + node.getAddress().getPort());
            LeveretCtl program = new LeveretCtl(settings, nullStream, nullStream);
            // Load Jackson's JsonMapper too, which only the commands that deserialize records need.
            ControlClient.JSON.treeToValue(ControlClient.JSON.readTree(STUB_RESPONSE), List.class);
            // Archive every declaration, including those that only other commands load.
            Operations.all();
            COMMANDS.forEach(command -> program.run(command.split(" ")));
        } finally {
            node.stop(0);
        }
    }
}
