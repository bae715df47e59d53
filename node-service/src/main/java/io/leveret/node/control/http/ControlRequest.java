package io.leveret.node.control.http;

import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.node.broker.auth.Login;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A request with a valid signature.
 *
 * @param pathParams the values of the route's variables in the path, decoded
 * @param login the user who sends the request; null for the operator, who may do everything
 * @param memory what the request may take for its answer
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

    /** Who makes the change, as events name it. */
    public String author() {
        return login == null ? OPERATOR : login.user().value();
    }

    /** The user who sends the request, if internal permissions count for that one. */
    public @Nullable UserName permissionHolder() {
        return login != null && login.hasInternalPermissions() ? login.user() : null;
    }

    public String pathParam(String variable) {
        return Objects.requireNonNull(pathParams.get(variable), () -> "the route has no {" + variable + "}");
    }

    /** The vhost in the path. An invalid name is answered like an unknown one. */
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

    /** The number of the page in the query, from 1. */
    public int page() {
        String page = query.getOrDefault("page", "");
        return page.matches("[1-9][0-9]{0,8}") ? Integer.parseInt(page) : 1;
    }

    /** The body as a JSON object. An empty body counts as an empty object. */
    public JsonNode json() {
        JsonNode json = Json.parse(body);
        if (!json.isObject()) {
            throw ControlApiException.badRequest("not_json");
        }
        return json;
    }

    /** The body as a record. */
    public <T> T json(Class<T> type) {
        return Json.convert(json(), type);
    }

    /** A member of the body. The request is refused when it is missing. */
    public JsonNode requiredField(String field) {
        JsonNode value = json().path(field);
        if (value.isMissingNode()) {
            throw ControlApiException.badRequest("[{key_missing," + field + "}]");
        }
        return value;
    }
}
