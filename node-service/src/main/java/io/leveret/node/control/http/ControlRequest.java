package io.leveret.node.control.http;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Login;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A control API request whose signature has been verified.
 *
 * @param pathParams the decoded values of the route's path variables
 * @param login the calling user; null for the operator's CLI, which has full access
 * @param memory the memory reservation for this request and its response
 */
public record ControlRequest(
        String method,
        Map<String, String> pathParams,
        Map<String, String> query,
        Map<String, String> headers,
        byte[] body,
        @Nullable Login login,
        RequestMemory memory) {
    private static final String OPERATOR = "rmq-cli";

    /** Returns the user name to record in the events that this request causes. */
    public String author() {
        return login == null ? OPERATOR : login.user().value();
    }

    /** Returns the calling user if the internal user database holds that user's permissions, otherwise null. */
    public @Nullable UserName permissionHolder() {
        return login != null && login.hasInternalPermissions() ? login.user() : null;
    }

    public String pathParam(String variable) {
        return Objects.requireNonNull(pathParams.get(variable), () -> "the route has no {" + variable + "}");
    }

    /** Returns the vhost named in the request path. An invalid name results in a 404, as an unknown vhost does. */
    public VhostName vhost() {
        try {
            return new VhostName(pathParam("vhost"));
        } catch (IllegalArgumentException e) {
            throw ControlApiException.notFound();
        }
    }

    public boolean flag(String name) {
        return "true".equals(query.get(name));
    }

    /** Returns the 1-based page number from the query string. */
    public int page() {
        String page = query.getOrDefault("page", "");
        return page.matches("[1-9][0-9]{0,8}") ? Integer.parseInt(page) : 1;
    }

    /** Parses the body as a JSON object. An empty body counts as an empty object. */
    public JsonNode json() {
        JsonNode json = Json.parse(body);
        if (!json.isObject()) {
            throw ControlApiException.badRequest("not_json");
        }
        return json;
    }

    /** Deserialises the body into the given type. */
    public <T> T json(Class<T> type) {
        return Json.convert(json(), type);
    }

    /** Returns a field of the body, and rejects the request if the field is missing. */
    public JsonNode requiredField(String field) {
        JsonNode value = json().path(field);
        if (value.isMissingNode()) {
            throw ControlApiException.badRequest("[{key_missing," + field + "}]");
        }
        return value;
    }
}
