package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The user who sent the request. */
public record WhoamiView(String name, List<String> tags) {
    /** There is no other source of users. */
    @JsonProperty(value = "is_internal_user", access = JsonProperty.Access.READ_ONLY)
    public boolean isInternalUser() {
        return true;
    }
}
