package io.leveret.admin.connection;

import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.cluster.Mutation;
import io.leveret.model.view.ConnectionView;

/** Builds the mutation that closes a connection, for the HTTP API and the management UI. */
final class ConnectionMutations {
    private ConnectionMutations() {}

    static Mutation close(ConnectionView connection, String reason) {
        return Mutation.action(
                        "close",
                        new Mutation.Subject("connection", connection.vhost(), connection.name(), null),
                        "DELETE",
                        ControlPath.of("connections", connection.name()),
                        null)
                .withHeader("X-Reason", reason);
    }
}
