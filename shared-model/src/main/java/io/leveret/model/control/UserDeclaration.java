package io.leveret.model.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The body of {@code PUT /users/…}, with a password or a hash. With neither, password login is disabled. */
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
