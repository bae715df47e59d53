package io.leveret.model.settings;

import io.leveret.model.ByteSize;
import io.leveret.model.UserName;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ApplyTo;
import io.leveret.model.definition.BoundedPattern;
import io.leveret.model.definition.PermissionDefinition;
import io.leveret.model.definition.PolicyDefinition;
import io.leveret.model.definition.PolicyValidation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The operator policies, limits and users for new vhosts: {@code default_policies}, {@code default_limits} and
 * {@code default_users}. Each entry has a name, keys and a vhost pattern. Deterministic. Thread-safe once parsed.
 */
public final class VhostDefaults {
    /** The environment variable that holds the vhost defaults, as lines in {@code rabbitmq.conf} format. */
    public static final String VARIABLE = "LEVERET_VHOST_DEFAULTS";

    private static final String POLICIES = "default_policies.operator";
    private static final String LIMITS = "default_limits.vhosts";
    private static final String USERS = "default_users";
    private static final String VHOST_PATTERN = "vhost_pattern";
    private static final String QUEUE_PATTERN = "queue_pattern";
    private static final String APPLY_TO = "apply_to";
    private static final String MATCH_ALL = ".*";
    private static final Map<String, String> ATTRIBUTES_BY_KIND = Map.of(
            POLICIES,
            "vhost_pattern|queue_pattern|apply_to|expires|message_ttl|max_length|max_length_bytes|max_in_memory_bytes"
                    + "|max_in_memory_length|delivery_limit|classic_queues.ha_mode|classic_queues.ha_params"
                    + "|classic_queues.ha_sync_mode|classic_queues.queue_version",
            LIMITS,
            "pattern|max_connections|max_queues",
            USERS,
            "vhost_pattern|password|configure|write|read|tags");

    private static final Pattern DURATION_PART = Pattern.compile("([0-9]{1,9})(ms|[smhdwf])");
    private static final Map<String, Long> MILLIS_BY_UNIT = Map.of(
            "ms",
            1L,
            "s",
            1_000L,
            "m",
            60_000L,
            "h",
            3_600_000L,
            "d",
            86_400_000L,
            "w",
            604_800_000L,
            "f",
            1_209_600_000L);

    /** The attributes of each entry, by kind and entry name. */
    private final Map<String, Map<String, Map<String, Object>>> entries =
            Map.of(POLICIES, new TreeMap<>(), LIMITS, new TreeMap<>(), USERS, new TreeMap<>());

    /** A default user. A null {@code password} disables password login. */
    public record User(@Nullable String password, List<String> tags, PermissionDefinition permission) {
        @Override
        public String toString() {
            return permission.user().value();
        }
    }

    VhostDefaults() {}

    /** Parses {@code key = value} lines. Throws {@link IllegalArgumentException} naming the first invalid one. */
    public static VhostDefaults parse(String lines) {
        VhostDefaults defaults = new VhostDefaults();
        lines.lines().filter(line -> !line.isBlank()).forEach(line -> {
            String[] parts = line.split("=", 2);
            try {
                defaults.put(parts[0].strip(), parts.length > 1 ? parts[1] : "");
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(parts[0].strip() + ": " + e.getMessage(), e);
            }
        });
        defaults.validate().forEach((key, error) -> {
            throw new IllegalArgumentException(key + ": " + error);
        });
        return defaults;
    }

    /** Adds one setting. Throws {@link IllegalArgumentException} if invalid; the caller adds the key to the message. */
    void put(String key, String value) {
        String kind = ATTRIBUTES_BY_KIND.keySet().stream()
                .filter(prefix -> key.startsWith(prefix + "."))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown"));
        String attrs = Objects.requireNonNull(ATTRIBUTES_BY_KIND.get(kind));
        Matcher matcher = Pattern.compile("(.+?)\\.(" + attrs + ")").matcher(key.substring(kind.length() + 1));
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "unknown key. Write " + kind + ".NAME. and one of " + attrs.replace("|", ", "));
        }
        String attribute = matcher.group(2).replace("classic_queues.", "").replaceFirst("^pattern", VHOST_PATTERN);
        entriesOfKind(kind)
                .computeIfAbsent(matcher.group(1), name -> new HashMap<>())
                .put(attribute, convert(attribute, attribute.equals("password") ? value : value.strip()));
    }

    private static Object convert(String attribute, String value) {
        return switch (attribute) {
            case "password", "tags", "ha_mode", "ha_sync_mode" -> value;
            case VHOST_PATTERN, QUEUE_PATTERN, "configure", "write", "read" -> {
                PolicyValidation.checkPattern(value).ifPresent(error -> {
                    throw new IllegalArgumentException("'" + value + "' is not a regular expression");
                });
                yield value;
            }
            case APPLY_TO ->
                ApplyTo.of(value)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "'" + value + "' is not all, queues, classic_queues, quorum_queues or streams"));
            case "ha_params" -> value.matches("[0-9]+") ? parseNumber(value) : splitList(value);
            case "expires", "message_ttl" -> value.matches("[0-9]+") ? parseNumber(value) : parseDuration(value);
            // These two settings treat MB as 2^20 bytes, unlike the memory and disk limits.
            case "max_length_bytes", "max_in_memory_bytes" ->
                ByteSize.parse(value.replaceFirst("(?i)([kmg])b$", "$1i"))
                        .orElseThrow(() -> new IllegalArgumentException("'" + value + "' is not a size such as 512MB"));
            default -> parseNumber(value);
        };
    }

    private static Long parseNumber(String value) {
        return Long.valueOf(ValueType.convert("number", value));
    }

    private static List<String> splitList(String list) {
        return Stream.of(list.split(","))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static Long parseDuration(String duration) {
        if (!duration.matches("(" + DURATION_PART + "){1,7}")) {
            throw new IllegalArgumentException("'" + duration + "' is not a duration such as 1h30m");
        }
        return DURATION_PART
                .matcher(duration)
                .results()
                .mapToLong(part ->
                        Long.parseLong(part.group(1)) * Objects.requireNonNull(MILLIS_BY_UNIT.get(part.group(2))))
                .sum();
    }

    /** Validates the complete policies and users, and returns the errors by key prefix. */
    Map<String, String> validate() {
        Map<String, String> errors = new TreeMap<>();
        VhostName anyVhost = new VhostName("/");
        entriesOfKind(POLICIES)
                .forEach((name, attrs) -> PolicyValidation.checkOperator(policy(anyVhost, name, attrs))
                        .ifPresent(error ->
                                errors.put(POLICIES + "." + name, error.strip().replaceAll("\\s+", " "))));
        entriesOfKind(USERS).forEach((name, attrs) -> {
            try {
                user(anyVhost, name, attrs);
            } catch (IllegalArgumentException e) {
                errors.put(USERS + "." + name, String.valueOf(e.getMessage()));
            }
        });
        return errors;
    }

    public List<PolicyDefinition> operatorPolicies(VhostName vhost) {
        List<PolicyDefinition> policies = new ArrayList<>();
        matchingEntries(POLICIES, vhost).forEach((name, attrs) -> policies.add(policy(vhost, name, attrs)));
        return policies;
    }

    /** Returns the limits of the first matching entry in name order. */
    public Map<String, Object> limits(VhostName vhost) {
        Optional<Map<String, Object>> first =
                matchingEntries(LIMITS, vhost).values().stream().findFirst();
        return first.map(VhostDefaults::definition).orElse(Map.of());
    }

    public List<User> users(VhostName vhost) {
        List<User> users = new ArrayList<>();
        matchingEntries(USERS, vhost).forEach((name, attrs) -> users.add(user(vhost, name, attrs)));
        return users;
    }

    private Map<String, Map<String, Object>> entriesOfKind(String kind) {
        return Objects.requireNonNull(entries.get(kind));
    }

    private Map<String, Map<String, Object>> matchingEntries(String kind, VhostName vhost) {
        Map<String, Map<String, Object>> matches = new TreeMap<>(entriesOfKind(kind));
        matches.values()
                .removeIf(attrs ->
                        !BoundedPattern.compile(pattern(attrs, VHOST_PATTERN)).isIn(vhost.value()));
        return matches;
    }

    private static String pattern(Map<String, Object> attrs, String attribute) {
        return attrs.getOrDefault(attribute, MATCH_ALL).toString();
    }

    private static Map<String, Object> definition(Map<String, Object> attrs) {
        Map<String, Object> definition = new TreeMap<>();
        attrs.forEach((attribute, value) -> {
            if (!List.of(VHOST_PATTERN, QUEUE_PATTERN, APPLY_TO).contains(attribute)) {
                definition.put(attribute.replace('_', '-'), value);
            }
        });
        return definition;
    }

    private static PolicyDefinition policy(VhostName vhost, String name, Map<String, Object> attrs) {
        ApplyTo applyTo = (ApplyTo) attrs.getOrDefault(APPLY_TO, ApplyTo.ALL);
        return new PolicyDefinition(vhost, name, pattern(attrs, QUEUE_PATTERN), applyTo, 0, definition(attrs));
    }

    private static User user(VhostName vhost, String name, Map<String, Object> attrs) {
        return new User(
                (String) attrs.get("password"),
                splitList(attrs.getOrDefault("tags", "").toString()),
                new PermissionDefinition(
                        new UserName(name),
                        vhost,
                        pattern(attrs, "configure"),
                        pattern(attrs, "write"),
                        pattern(attrs, "read")));
    }
}
