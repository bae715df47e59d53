package io.leveret.node.cluster.metadata;

import io.leveret.model.UserName;
import io.leveret.model.definition.UserDefinition;
import io.leveret.node.broker.auth.PasswordHash;
import java.util.List;

/** The administrator {@code guest}, who may do everything. */
public final class Guest {
    public static final BootstrapUser USER = new BootstrapUser(
            new UserDefinition(
                    new UserName("guest"),
                    PasswordHash.of("guest", new byte[4]),
                    PasswordHash.SHA_256,
                    List.of("administrator")),
            ".*",
            ".*",
            ".*");

    private Guest() {}
}
