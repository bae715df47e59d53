package io.leveret.model.definition;

import io.leveret.model.UserName;
import java.util.List;

/** A user. {@code passwordHash} is base64(salt + digest), as in RabbitMQ. If empty, it disables password login. */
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
