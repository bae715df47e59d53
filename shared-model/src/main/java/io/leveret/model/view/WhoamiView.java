package io.leveret.model.view;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The user who sent the request.
 *
 * @param name the user name
 * @param tags the user's tags. {@link io.leveret.model.api.Tag} grants access to the HTTP API
 * @param isInternalUser whether the user is in the internal database, rather than in an external backend
 */
public record WhoamiView(
        String name,
        List<String> tags,
        @JsonProperty("is_internal_user") boolean isInternalUser) {}
