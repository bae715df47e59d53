package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Map;

/**
 * A user, including the password hash so that it can be exported to another cluster.
 *
 * @param name the user name
 * @param passwordHash the salted hash in Base64; empty if the user has no password
 * @param hashingAlgorithm the hash function, such as {@code rabbit_password_hashing_sha256}
 * @param tags the user's tags. {@link io.leveret.model.api.Tag} grants access to the HTTP API
 * @param limits the limits that are set: {@code max-connections} and {@code max-channels}
 */
public record UserView(
        String name,
        @JsonProperty("password_hash") String passwordHash,
        @JsonProperty("hashing_algorithm") String hashingAlgorithm,
        List<String> tags,
        Map<String, Integer> limits)
        implements Named {
    /** A user with this tag can be changed or deleted only with the CLI, or by an import. */
    public static final String PROTECTED_TAG = "protected";

    @Override
    public String toString() {
        return "UserView[" + name + ", tags=" + tags + "]";
    }
}
