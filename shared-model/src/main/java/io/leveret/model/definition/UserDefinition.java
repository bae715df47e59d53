package io.leveret.model.definition;

import io.leveret.model.UserName;
import java.util.List;

/**
 * A user. {@code passwordHash} is the base64 of salt and digest, as RabbitMQ exports it. If it is empty, the user
 * cannot log in with a password.
 */
public record UserDefinition(UserName name, String passwordHash, String hashingAlgorithm, List<String> tags) {
    /** The tag that grants full management access. */
    public static final String ADMINISTRATOR = "administrator";

    /** The tag that grants access to the statistics of all vhosts. */
    public static final String MONITORING = "monitoring";

    @Override
    public String toString() {
        return "UserDefinition[" + name + ", tags=" + tags + "]";
    }
}
