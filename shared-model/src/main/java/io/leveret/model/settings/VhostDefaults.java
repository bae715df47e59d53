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
 * The operator policies, limits and users that new vhosts get: {@code default_policies}, {@code default_limits} and
 * {@code default_users}. Each has a name, several keys, and a pattern for its vhosts. Pure. Any thread, once it is parsed.
 */
public final class VhostDefaults {
    /** Has these settings as lines of {@code rabbitmq.conf}. */
    public static final String VARIABLE = "LEVERET_VHOST_DEFAULTS";

    private static final String POLICIES = "default_policies.operator";
    private static final String LIMITS = "default_limits.vhosts";
    private static final String USERS = "default_users";
    private static final String VHOSTS = "vhost_pattern";
    private static final String QUEUES = "queue_pattern";
    private static final String EVERYTHING = ".*";
    private static final Map<String, String> MEMBERS = Map.of(
            POLICIES,
            "vhost_pattern|queue_pattern|expires|message_ttl|max_length|max_length_bytes|max_in_memory_bytes"
                    + "|max_in_memory_length|delivery_limit|classic_queues.ha_mode|classic_queues.ha_params"
                    + "|classic_queues.ha_sync_mode|classic_queues.queue_version",
            LIMITS,
            "pattern|max_connections|max_queues",
            USERS,
            "vhost_pattern|password|configure|write|read|tags");

    private static final Pattern DURATION_PART = Pattern.compile("([0-9]{1,9})(ms|[smhdwf])");
    private static final Map<String, Long> MILLIS = Map.of(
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

    /** The members by kind and name. */
    private final Map<String, Map<String, Map<String, Object>>> entries =
            Map.of(POLICIES, new TreeMap<>(), LIMITS, new TreeMap<>(), USERS, new TreeMap<>());

    /** @param password null: nobody can log in with a password */
    public record User(@Nullable String password, List<String> tags, PermissionDefinition permission) {
        @Override
        public String toString() {
            return permission.user().value();
        }
    }

    VhostDefaults() {}

    /** @throws IllegalArgumentException names the first wrong setting */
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
        defaults.faults().forEach((key, fault) -> {
            throw new IllegalArgumentException(key + ": " + fault);
        });
        return defaults;
    }

    /** @throws IllegalArgumentException its message continues the key */
    void put(String key, String value) {
        String kind = MEMBERS.keySet().stream()
                .filter(each -> key.startsWith(each + "."))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown"));
        String members = Objects.requireNonNull(MEMBERS.get(kind));
        Matcher parts = Pattern.compile("(.+?)\\.(" + members + ")").matcher(key.substring(kind.length() + 1));
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "unknown key. Write " + kind + ".NAME. and one of " + members.replace("|", ", "));
        }
        String member = parts.group(2).replace("classic_queues.", "").replaceFirst("^pattern", VHOSTS);
        named(kind)
                .computeIfAbsent(parts.group(1), name -> new HashMap<>())
                .put(member, convert(member, member.equals("password") ? value : value.strip()));
    }

    private static Object convert(String member, String value) {
        return switch (member) {
            case "password", "tags", "ha_mode", "ha_sync_mode" -> value;
            case VHOSTS, QUEUES, "configure", "write", "read" -> {
                PolicyValidation.checkPattern(value).ifPresent(fault -> {
                    throw new IllegalArgumentException("'" + value + "' is not a regular expression");
                });
                yield value;
            }
            case "ha_params" -> value.matches("[0-9]+") ? number(value) : words(value);
            case "expires", "message_ttl" -> value.matches("[0-9]+") ? number(value) : millis(value);
            // Unlike the memory and disk limits, these take MB for 2^20.
            case "max_length_bytes", "max_in_memory_bytes" ->
                ByteSize.parse(value.replaceFirst("(?i)([kmg])b$", "$1i"))
                        .orElseThrow(() -> new IllegalArgumentException("'" + value + "' is not a size such as 512MB"));
            default -> number(value);
        };
    }

    private static Long number(String value) {
        return Long.valueOf(ValueType.convert("number", value));
    }

    private static List<String> words(String list) {
        return Stream.of(list.split(","))
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList();
    }

    private static Long millis(String duration) {
        if (!duration.matches("(" + DURATION_PART + "){1,7}")) {
            throw new IllegalArgumentException("'" + duration + "' is not a duration such as 1h30m");
        }
        return DURATION_PART
                .matcher(duration)
                .results()
                .mapToLong(part -> Long.parseLong(part.group(1)) * Objects.requireNonNull(MILLIS.get(part.group(2))))
                .sum();
    }

    /** What is wrong with whole policies and users, by the beginning of their keys. */
    Map<String, String> faults() {
        Map<String, String> faults = new TreeMap<>();
        VhostName any = new VhostName("/");
        named(POLICIES)
                .forEach((name, members) -> PolicyValidation.checkOperator(policy(any, name, members))
                        .ifPresent(fault ->
                                faults.put(POLICIES + "." + name, fault.strip().replaceAll("\\s+", " "))));
        named(USERS).forEach((name, members) -> {
            try {
                user(any, name, members);
            } catch (IllegalArgumentException e) {
                faults.put(USERS + "." + name, String.valueOf(e.getMessage()));
            }
        });
        return faults;
    }

    public List<PolicyDefinition> operatorPolicies(VhostName vhost) {
        List<PolicyDefinition> policies = new ArrayList<>();
        matching(POLICIES, vhost).forEach((name, members) -> policies.add(policy(vhost, name, members)));
        return policies;
    }

    /** Those of the first matching entry, by name. */
    public Map<String, Object> limits(VhostName vhost) {
        Optional<Map<String, Object>> first =
                matching(LIMITS, vhost).values().stream().findFirst();
        return first.map(VhostDefaults::definition).orElse(Map.of());
    }

    public List<User> users(VhostName vhost) {
        List<User> users = new ArrayList<>();
        matching(USERS, vhost).forEach((name, members) -> users.add(user(vhost, name, members)));
        return users;
    }

    private Map<String, Map<String, Object>> named(String kind) {
        return Objects.requireNonNull(entries.get(kind));
    }

    private Map<String, Map<String, Object>> matching(String kind, VhostName vhost) {
        Map<String, Map<String, Object>> found = new TreeMap<>(named(kind));
        found.values()
                .removeIf(members ->
                        !BoundedPattern.compile(pattern(members, VHOSTS)).isIn(vhost.value()));
        return found;
    }

    private static String pattern(Map<String, Object> members, String member) {
        return members.getOrDefault(member, EVERYTHING).toString();
    }

    private static Map<String, Object> definition(Map<String, Object> members) {
        Map<String, Object> definition = new TreeMap<>();
        members.forEach((member, value) -> {
            if (!member.equals(VHOSTS) && !member.equals(QUEUES)) {
                definition.put(member.replace('_', '-'), value);
            }
        });
        return definition;
    }

    private static PolicyDefinition policy(VhostName vhost, String name, Map<String, Object> members) {
        return new PolicyDefinition(vhost, name, pattern(members, QUEUES), ApplyTo.ALL, 0, definition(members));
    }

    private static User user(VhostName vhost, String name, Map<String, Object> members) {
        return new User(
                (String) members.get("password"),
                words(members.getOrDefault("tags", "").toString()),
                new PermissionDefinition(
                        new UserName(name),
                        vhost,
                        pattern(members, "configure"),
                        pattern(members, "write"),
                        pattern(members, "read")));
    }
}
