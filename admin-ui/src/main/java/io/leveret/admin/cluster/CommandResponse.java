package io.leveret.admin.cluster;

import org.jspecify.annotations.Nullable;

/**
 * A node's response to a successful change.
 *
 * @param status 200, 201 (created) or 204 (changed, deleted, or already in the requested state)
 * @param location the URL of the created object, if the node provides one
 * @param body JSON, empty when there is none
 */
public record CommandResponse(int status, @Nullable String location, String body) {
    public boolean isCreated() {
        return status == 201;
    }
}
