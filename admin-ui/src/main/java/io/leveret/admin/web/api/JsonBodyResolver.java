package io.leveret.admin.web.api;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.MethodParameter;
import org.springframework.web.bind.support.WebDataBinderFactory;
import org.springframework.web.context.request.NativeWebRequest;
import org.springframework.web.method.support.HandlerMethodArgumentResolver;
import org.springframework.web.method.support.ModelAndViewContainer;

/** Resolves {@link JsonBody} parameters of controller methods, and checks the body against the operation. */
public final class JsonBodyResolver implements HandlerMethodArgumentResolver {
    private static final int MAX_FORM_FIELDS = 1_000;

    @Override
    public boolean supportsParameter(MethodParameter parameter) {
        return parameter.getParameterType() == JsonBody.class;
    }

    @Override
    public Object resolveArgument(
            MethodParameter parameter,
            @Nullable ModelAndViewContainer container,
            NativeWebRequest webRequest,
            @Nullable WebDataBinderFactory binders) {
        HttpServletRequest request = Objects.requireNonNull(webRequest.getNativeRequest(HttpServletRequest.class));
        return SelectorGuard.checkBody(request, JsonBody.of(read(request)))
                .requireFieldsOf(ApiRequests.operation(request));
    }

    /** Returns the fields of a body that the operation does not expect. It need not be JSON: curl -d sends a form. */
    static Map<String, Object> readUnexpected(HttpServletRequest request) {
        byte[] body = read(request);
        try {
            return JsonBody.of(body).fields();
        } catch (ApiException e) {
            Map<String, Object> fields = new HashMap<>();
            for (String pair : new String(body, StandardCharsets.UTF_8).split("[&,]", MAX_FORM_FIELDS)) {
                String[] parts = pair.split("[=:]", 2);
                fields.put(parts[0].strip(), parts.length > 1 ? parts[1].replaceAll("\\W", "") : "");
            }
            return fields;
        }
    }

    private static byte[] read(HttpServletRequest request) {
        try {
            return request.getInputStream().readAllBytes();
        } catch (IOException e) {
            throw ApiException.badRequest("the body cannot be read: " + e.getMessage());
        }
    }
}
