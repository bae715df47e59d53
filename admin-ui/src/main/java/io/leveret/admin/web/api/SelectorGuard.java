package io.leveret.admin.web.api;

import io.leveret.model.FieldNames;
import io.leveret.model.api.Operation;
import io.leveret.model.api.Query;
import io.leveret.model.view.DeadLetterView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an ignored field from widening a change. A flag that restricts the operation is honoured in any spelling, in the
 * query or the body. A dry run or a {@linkplain Operation#selectors selector} that it would ignore is refused. All
 * other unknown fields are accepted, as in RabbitMQ. Thread-safe.
 */
public final class SelectorGuard {
    private static final Map<Query, List<String>> FLAG_NAMES = Map.of(
            Query.DRY_RUN,
                    List.of("dry-run", "is-dry-run", "dry", "preview", "simulate", "noop", "what-if", "validate-only"),
            Query.IF_EMPTY, List.of("if-empty", "only-if-empty", "empty"),
            Query.IF_UNUSED, List.of("if-unused", "only-if-unused", "unused"),
            Query.LEADERS_ONLY, List.of("leaders-only", "only-leaders"));

    /** How clients write a flag that is off or absent. */
    private static final Set<String> OFF = Set.of("false", "0", "no", "off", "null", "none", "undefined");

    /** Starts the nested part of a name such as {@code filter.text} or {@code ids[0]}. */
    private static final Pattern SUBSCRIPT = Pattern.compile("[.\\[]");

    private static final String FLAG_ATTRIBUTE = SelectorGuard.class.getName() + ".";

    private SelectorGuard() {}

    /** Whether the query or the checked body has set the flag. */
    public static boolean isSet(HttpServletRequest request, Query flag) {
        return request.getAttribute(FLAG_ATTRIBUTE + flag) != null;
    }

    static void checkQuery(HttpServletRequest request) {
        request.getParameterMap().forEach((name, values) -> {
            for (String value : values) {
                // A dry run in its documented form ends only with "false", so that a typo cannot apply the change.
                boolean isDryRun = name.matches("dry[-_]run") && !value.equals("false");
                check(request, "query", name, isDryRun ? "true" : value);
            }
        });
    }

    /** Checks the fields that the operation does not declare. */
    public static JsonBody checkBody(HttpServletRequest request, JsonBody body) {
        checkFields(request, body.fields());
        return body;
    }

    static void checkFields(HttpServletRequest request, Map<String, Object> fields) {
        Operation<?> operation = ApiRequests.operation(request);
        List<String> declared = BodyConverter.fieldNames(operation);
        for (String selector : operation.selectors()) {
            // A mere difference of case or separators, as in IDs, is unambiguous.
            fields.keySet().stream()
                    .filter(name ->
                            declared.contains(selector) && !name.equals(selector) && FieldNames.isSame(name, selector))
                    .filter(name -> !isResolvedByNode(name))
                    .toList()
                    .forEach(name -> fields.putIfAbsent(selector, fields.remove(name)));
        }
        fields.forEach((name, value) -> {
            if (!declared.contains(name) && !isResolvedByNode(name)) {
                check(request, "body", name, value);
            }
        });
    }

    /** The node resolves the spellings of a policy's scope, because definitions files have them too. */
    private static boolean isResolvedByNode(String name) {
        return FieldNames.resembles(name, "apply-to");
    }

    private static void check(HttpServletRequest request, String place, String name, @Nullable Object value) {
        Operation<?> operation = ApiRequests.operation(request);
        Query flag = FLAG_NAMES.entrySet().stream()
                .filter(entry -> resemblesAny(name, entry.getValue()))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
        if (flag != null && OFF.contains(String.valueOf(value).toLowerCase(Locale.ROOT))) {
            return;
        }
        if (flag != null && operation.query().contains(flag)) {
            request.setAttribute(FLAG_ATTRIBUTE + flag, true);
            return;
        }
        if (flag == Query.DRY_RUN && !operation.isReadOnly()) {
            throw ApiException.badRequest("only policies, definitions and moves have a dry run; nothing was changed");
        }
        // Scripts also use "reason" for a comment.
        boolean isComment = name.equals("reason") && !DeadLetterView.REASONS.contains(String.valueOf(value));
        if (!isComment && resemblesAny(SUBSCRIPT.split(name, 2)[0], operation.selectors())) {
            List<String> declared = BodyConverter.fieldNames(operation);
            throw ApiException.badRequest("the unknown field '" + name + "' in the " + place + " would not limit "
                    + operation + ", so nothing was changed. Remove it"
                    + (declared.isEmpty()
                            ? " to act on everything that the path names"
                            : ", or use the fields of the body: " + String.join(", ", declared)));
        }
    }

    private static boolean resemblesAny(String name, List<String> candidates) {
        return candidates.stream().anyMatch(candidate -> FieldNames.resembles(name, candidate));
    }
}
