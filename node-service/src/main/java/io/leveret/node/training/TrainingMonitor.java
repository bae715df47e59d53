package io.leveret.node.training;

import io.leveret.model.api.AuthOperations;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation;
import io.leveret.model.api.PeerOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.control.ControlRequest;
import io.leveret.model.control.ControlSignature;
import io.leveret.model.control.HttpTransport;
import io.leveret.model.control.SignedClient;
import io.leveret.node.runtime.SecureRandomness;
import io.leveret.node.runtime.SystemClock;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Sends the control requests with which an admin polls a node, and serves a monitoring script. */
public final class TrainingMonitor {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final List<Operation<?>> POLLS = List.of(
            ClusterOperations.OVERVIEW,
            PeerOperations.TIMELINE,
            NodeOperations.LIST,
            QueueOperations.SAMPLES,
            QueueOperations.LIST);

    private final HttpTransport transport = new HttpTransport(TIMEOUT);
    private final SignedClient client;
    private final String address;
    private final String password;

    /** @param address the host and port of the node's control API */
    public TrainingMonitor(String address, String secret, String password) {
        this.password = password;
        this.address = address;
        this.client = new SignedClient(
                new ControlSignature(secret),
                new SystemClock()::currentTimeMillis,
                new SecureRandomness()::fill,
                false);
    }

    void poll() throws IOException {
        send(AuthOperations.AUTHENTICATE, """
                {"username": "guest", "password": "%s", "peer_host": "127.0.0.1"}""".formatted(password));
        for (Operation<?> operation : POLLS) {
            send(operation, "");
        }
    }

    private void send(Operation<?> operation, String body) throws IOException {
        ControlRequest request = ControlRequest.of(
                address, operation.method(), operation.at().target(), body.getBytes(StandardCharsets.UTF_8), TIMEOUT);
        int status = client.send(request, transport).status();
        if (status != HttpURLConnection.HTTP_OK) {
            throw new IOException(operation + " failed with status " + status);
        }
    }
}
