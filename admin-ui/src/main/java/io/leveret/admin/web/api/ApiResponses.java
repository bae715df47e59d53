package io.leveret.admin.web.api;

import io.leveret.admin.cluster.CommandResponse;
import io.leveret.admin.web.text.Json;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;

/** Builds the HTTP API's responses to mutations. */
public final class ApiResponses {
    private ApiResponses() {}

    /** Forwards the node's status, location and body. */
    public static ResponseEntity<Object> of(CommandResponse nodeResponse) {
        ResponseEntity.BodyBuilder response = ResponseEntity.status(nodeResponse.status());
        String location = nodeResponse.location();
        if (location != null) {
            response.header(HttpHeaders.LOCATION, location);
        }
        return nodeResponse.body().isBlank()
                ? response.build()
                : response.contentType(MediaType.APPLICATION_JSON).body(Json.parse(nodeResponse.body()));
    }
}
