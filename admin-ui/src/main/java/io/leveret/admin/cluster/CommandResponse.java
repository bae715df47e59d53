package io.leveret.admin.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A node's response to a successful change, with the URL of any created object and a possibly empty JSON body. The
 * status is 200, 201 (created) or 204 (changed, deleted, or already in the requested state).
 */
public record CommandResponse(int status, @Nullable String location, String body) {
    public boolean isCreated() {
        return status == 201;
    }
}
