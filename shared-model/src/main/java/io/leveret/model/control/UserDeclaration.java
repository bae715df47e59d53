package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of {@code PUT /users/…}, with a password or a hash. With neither, password login is disabled.
 *
 * @param password the password in plain text
 * @param passwordHash the salted hash in Base64, instead of a password
 * @param hashingAlgorithm the hash function, such as {@code rabbit_password_hashing_sha256}
 * @param tags the user's tags. {@link io.leveret.model.api.Tag} grants access to the HTTP API
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record UserDeclaration(
        @Nullable String password,
        @JsonProperty("password_hash") @Nullable String passwordHash,
        @JsonProperty("hashing_algorithm") @Nullable String hashingAlgorithm,
        List<String> tags) {
    @Override
    public String toString() {
        return "UserDeclaration[tags=" + tags + "]";
    }
}
