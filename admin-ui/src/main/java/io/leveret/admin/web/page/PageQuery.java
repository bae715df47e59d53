package io.leveret.admin.web.page;

import io.leveret.model.PercentEncoding;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The URL query parameters that determine a page's content: an object, a filter, a sort order or a time span. */
public record PageQuery(Map<String, String> parameters) {
    /** Parameters that are stored in the session, so links and forms need not repeat them. */
    private static final Set<String> SESSION_PARAMETERS = Set.of("frame", "shown", "every", "columns");

    /** Reads the query parameters of a GET request. For a POST, whose parameters are form fields, returns none. */
    public static PageQuery of(HttpServletRequest request) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (request.getMethod().equals("GET")) {
            request.getParameterMap().forEach((name, values) -> parameters.put(name, values[0]));
            parameters.keySet().removeAll(SESSION_PARAMETERS);
        }
        return new PageQuery(Collections.unmodifiableMap(parameters));
    }

    /** Returns a parameter's value, or an empty string if it is absent. */
    public String value(String name) {
        return parameters.getOrDefault(name, "");
    }

    /** Returns the parameters except for the given space-separated names. */
    public Map<String, String> without(String names) {
        Map<String, String> remaining = new LinkedHashMap<>(parameters);
        List.of(names.split(" ", -1)).forEach(remaining::remove);
        return remaining;
    }

    /** Encodes the parameters as a query string, omitting empty values. */
    public static String toQueryString(Map<String, String> parameters) {
        return parameters.entrySet().stream()
                .filter(entry -> !entry.getValue().isEmpty())
                .map(entry -> PercentEncoding.encode(entry.getKey()) + "=" + PercentEncoding.encode(entry.getValue()))
                .collect(Collectors.joining("&"));
    }
}
