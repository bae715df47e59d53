package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/** The user who sent the request. */
public record WhoamiView(
        String name,
        List<String> tags,
        @JsonProperty("is_internal_user") boolean isInternalUser) {}
