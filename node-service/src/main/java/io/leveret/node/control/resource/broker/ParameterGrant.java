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
 * The scopes to store with the parameter of an external user, whose backend cannot be asked later. They are those that hold
 * without asking, and the backend's answers for what the parameter names. Blocks while it asks.
 */
final class ParameterGrant {
    private static final Glob GENERATED = new Glob(List.of("amq.gen-", ""));
    private static final String A_GENERATED_NAME = "amq.gen-AAAAAAAAAAAAAAAAAAAAAA";
    /** Who may use this key counts as allowed to use all. */
    private static final String ALL_KEYS = "#";
    /** Of each kind, since each name costs several requests. */
    private static final int NAMES_MAX = 20;

    private final PermissionChecker rights;
    private final Set<String> queues = new TreeSet<>();
    private final Set<String> exchanges = new TreeSet<>(Set.of(""));
    private final Set<String> keys = new TreeSet<>();
    private final List<String> scopes = new ArrayList<>();
    private boolean namesGeneratedQueue;

    private ParameterGrant(PermissionChecker rights) {
        this.rights = rights;
    }

    /** @param parameter is valid */
    static List<String> scopes(ParameterDefinition parameter, PermissionChecker rights) {
        ParameterGrant grant = new ParameterGrant(rights);
        grant.findNames("", parameter.value());
        rights.enterable(vhosts(parameter)).forEach(grant::add);
        return grant.scopes.stream().distinct().toList();
    }

    private static Set<VhostName> vhosts(ParameterDefinition parameter) {
        Set<VhostName> vhosts = new TreeSet<>(Set.of(parameter.vhost()));
        if (parameter.component().equals(ShovelReader.COMPONENT)) {
            ShovelDefinition shovel = Objects.requireNonNull(ShovelReader.read(parameter));
            Stream.concat(shovel.from().addresses().stream(), shovel.to().addresses().stream())
                    .filter(BrokerAddress::isLocal)
                    .forEach(each -> vhosts.add(each.localVhost()));
        } else if (parameter.component().equals(UpstreamReader.UPSTREAM)) {
            vhosts.addAll(UpstreamReader.localVhosts(parameter));
        }
        return vhosts;
    }

    /** Such as {@code src-queue}, {@code x-dead-letter-exchange} and {@code dest-exchange-key}. */
    private void findNames(String key, Object value) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((member, each) -> findNames(String.valueOf(member), Objects.requireNonNullElse(each, 0)));
        } else if (value instanceof List<?> list) {
            list.forEach(each -> findNames(key, Objects.requireNonNullElse(each, 0)));
        } else if (value instanceof String name && ShortString.fits(name)) {
            namesGeneratedQueue |= GENERATED.matches(name);
            Map.of("queue", queues, "exchange", exchanges, "exchange-key", keys).forEach((ending, names) -> {
                if (key.endsWith(ending) && names.size() < NAMES_MAX) {
                    names.add(name);
                }
            });
        }
    }

    private void add(VhostName vhost) {
        Glob here = Glob.literal(vhost.value());
        scopes.add(new Scope(Permission.READ, here, Glob.literal(""), null).toString()); // opens only the vhost
        rights.scopesIn(vhost).forEach(each -> scopes.add(each.toString()));
        if (rights.hasOnlyScopes()) {
            return;
        }
        for (Permission permission : Permission.values()) {
            if (!namesGeneratedQueue) {
                addIfAllowed(
                        AccessCheck.resource(AccessCheck.Kind.QUEUE, vhost, A_GENERATED_NAME, permission),
                        GENERATED,
                        null);
            }
            for (String each : queues) {
                addIfAllowed(
                        AccessCheck.resource(AccessCheck.Kind.QUEUE, vhost, each, permission),
                        Glob.literal(each),
                        null);
            }
            exchanges.forEach(each -> addExchange(vhost, each, permission));
        }
    }

    private void addExchange(VhostName vhost, String exchange, Permission permission) {
        AccessCheck question = AccessCheck.resource(AccessCheck.Kind.EXCHANGE, vhost, exchange, permission);
        Glob name = Glob.literal(question.name());
        if (addIfAllowed(question, name, null)
                && permission != Permission.CONFIGURE
                && !exchange.isEmpty()
                && !addIfAllowed(AccessCheck.topic(vhost, exchange, permission, ALL_KEYS), name, Glob.ANY)) {
            keys.forEach(
                    key -> addIfAllowed(AccessCheck.topic(vhost, exchange, permission, key), name, Glob.literal(key)));
        }
    }

    private boolean addIfAllowed(AccessCheck question, Glob name, @Nullable Glob key) {
        if (!rights.allows(question)) {
            return false;
        }
        Scope scope =
                new Scope(question.permission(), Glob.literal(question.vhost().value()), name, key);
        return scopes.add(StoredGrantAuthorizer.onlyFor(question.kind(), scope));
    }
}
