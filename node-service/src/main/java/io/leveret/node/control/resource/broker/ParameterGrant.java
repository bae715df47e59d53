package io.leveret.node.control.resource.broker;

import io.leveret.model.ShortString;
import io.leveret.model.VhostName;
import io.leveret.model.definition.ParameterDefinition;
import io.leveret.node.bridge.federation.UpstreamReader;
import io.leveret.node.bridge.plan.BrokerAddress;
import io.leveret.node.bridge.shovel.ShovelDefinition;
import io.leveret.node.bridge.shovel.ShovelReader;
import io.leveret.node.broker.auth.AccessCheck;
import io.leveret.node.broker.auth.Permission;
import io.leveret.node.broker.auth.PermissionChecker;
import io.leveret.node.broker.auth.Scope;
import io.leveret.node.broker.auth.Scope.Glob;
import io.leveret.node.broker.auth.StoredGrantAuthorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Captures an external user's permissions as scopes to store with a shovel or other runtime parameter, because the auth
 * backend cannot be queried for that user later. Combines the login's own scopes with the backend's decisions for each
 * resource that the parameter names. May block.
 */
final class ParameterGrant {
    private static final Glob SERVER_NAMED_QUEUES = new Glob(List.of("amq.gen-", ""));
    private static final String SAMPLE_GENERATED_NAME = "amq.gen-AAAAAAAAAAAAAAAAAAAAAA";
    /** A user who has topic permission for this routing key is assumed to have it for all routing keys. */
    private static final String ALL_KEYS = "#";
    /** Maximum number each of queues, exchanges and routing keys to check. Each costs several backend requests. */
    private static final int MAX_NAMES = 20;

    private final PermissionChecker permissions;
    private final Set<String> queues = new TreeSet<>();
    private final Set<String> exchanges = new TreeSet<>(Set.of(""));
    private final Set<String> keys = new TreeSet<>();
    private final List<String> scopes = new ArrayList<>();
    private boolean hasServerNamedQueue;

    private ParameterGrant(PermissionChecker permissions) {
        this.permissions = permissions;
    }

    /** Returns the scopes that the user's {@code permissions} grant for a parameter, which must already be valid. */
    static List<String> scopes(ParameterDefinition parameter, PermissionChecker permissions) {
        ParameterGrant grant = new ParameterGrant(permissions);
        grant.collectNames("", parameter.value());
        permissions.accessibleVhosts(vhosts(parameter)).forEach(grant::addVhostScopes);
        return grant.scopes.stream().distinct().toList();
    }

    private static Set<VhostName> vhosts(ParameterDefinition parameter) {
        Set<VhostName> vhosts = new TreeSet<>(Set.of(parameter.vhost()));
        if (parameter.component().equals(ShovelReader.COMPONENT)) {
            ShovelDefinition shovel = Objects.requireNonNull(ShovelReader.read(parameter));
            Stream.concat(shovel.source().addresses().stream(), shovel.target().addresses().stream())
                    .filter(BrokerAddress::isLocal)
                    .forEach(address -> vhosts.add(address.localVhost()));
        } else if (parameter.component().equals(UpstreamReader.UPSTREAM)) {
            vhosts.addAll(UpstreamReader.localVhosts(parameter));
        }
        return vhosts;
    }

    /** Collects queue names, exchange names and routing keys from fields such as {@code src-queue}, recursively. */
    private void collectNames(String key, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((field, child) -> collectNames(String.valueOf(field), Objects.requireNonNullElse(child, 0)));
        } else if (value instanceof List<?> list) {
            list.forEach(child -> collectNames(key, Objects.requireNonNullElse(child, 0)));
        } else if (value instanceof String name && ShortString.fits(name)) {
            hasServerNamedQueue |= SERVER_NAMED_QUEUES.matches(name);
            Map.of("queue", queues, "exchange", exchanges, "exchange-key", keys).forEach((suffix, names) -> {
                if (key.endsWith(suffix) && names.size() < MAX_NAMES) {
                    names.add(name);
                }
            });
        }
    }

    private void addVhostScopes(VhostName vhost) {
        Glob vhostGlob = Glob.literal(vhost.value());
        scopes.add(new Scope(Permission.READ, vhostGlob, Glob.literal(""), null)
                .toString()); // grants access to the vhost only
        permissions.scopesIn(vhost).forEach(scope -> scopes.add(scope.toString()));
        if (permissions.hasOnlyScopes()) {
            return;
        }
        for (Permission permission : Permission.values()) {
            if (!hasServerNamedQueue) {
                tryGrant(
                        AccessCheck.resource(AccessCheck.Kind.QUEUE, vhost, SAMPLE_GENERATED_NAME, permission),
                        SERVER_NAMED_QUEUES,
                        null);
            }
            for (String name : queues) {
                tryGrant(
                        AccessCheck.resource(AccessCheck.Kind.QUEUE, vhost, name, permission),
                        Glob.literal(name),
                        null);
            }
            exchanges.forEach(name -> addExchange(vhost, name, permission));
        }
    }

    private void addExchange(VhostName vhost, String exchange, Permission permission) {
        AccessCheck check = AccessCheck.resource(AccessCheck.Kind.EXCHANGE, vhost, exchange, permission);
        Glob name = Glob.literal(check.name());
        if (tryGrant(check, name, null)
                && permission != Permission.CONFIGURE
                && !exchange.isEmpty()
                && !tryGrant(AccessCheck.topic(vhost, exchange, permission, ALL_KEYS), name, Glob.ANY)) {
            keys.forEach(key -> tryGrant(AccessCheck.topic(vhost, exchange, permission, key), name, Glob.literal(key)));
        }
    }

    private boolean tryGrant(AccessCheck check, Glob name, @Nullable Glob key) {
        if (!permissions.allows(check)) {
            return false;
        }
        Scope scope = new Scope(check.permission(), Glob.literal(check.vhost().value()), name, key);
        return scopes.add(StoredGrantAuthorizer.formatForKind(check.kind(), scope));
    }
}
