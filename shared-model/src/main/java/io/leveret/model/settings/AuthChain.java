package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Translates {@code auth_backends} and {@code auth_cache.cached_backend} into their Leveret variables. */
final class AuthChain {
    static final String CHAIN_VARIABLE = "LEVERET_AUTH_BACKENDS";
    static final String CACHED_BACKEND_VARIABLE = "LEVERET_AUTH_CACHE_BACKEND";

    private static final List<String> BACKENDS = List.of("internal", "ldap", "http", "oauth2", "cache");

    private final SortedMap<Integer, Entry> chain = new TreeMap<>();
    private final Entry cached = new Entry();

    /** One {@code auth_backends} entry. As in RabbitMQ, a backend set only for authn or authz is used for both. */
    private static final class Entry {
        private @Nullable String authn;
        private @Nullable String authz;

        void set(String role, String backend) {
            if (!List.of("", "authn", "authz").contains(role)) {
                throw new IllegalArgumentException("the last part of the key must be authn or authz");
            }
            authn = role.equals("authn") || authn == null ? backend : authn;
            authz = role.equals("authz") || authz == null ? backend : authz;
        }

        void set(ErlangTerm term) {
            if (term instanceof Tuple pair && pair.elements().size() == 2) {
                set("authn", parseBackend(pair.elements().get(0)));
                set("authz", parseBackend(pair.elements().get(1)));
            } else {
                set("", parseBackend(term));
            }
        }

        @Override
        public String toString() {
            return String.valueOf(authn).equals(authz) ? String.valueOf(authn) : authn + "+" + authz;
        }
    }

    /** Adds a setting to the chain and updates {@code vars}. Throws {@link IllegalArgumentException} if invalid. */
    void put(Setting setting, String variable, Map<String, String> vars) {
        String[] keyParts = (setting.key() + "..").split("\\.", -1);
        if (variable.equals(CACHED_BACKEND_VARIABLE)) {
            if (keyParts[2].isEmpty()) {
                cached.set(ErlangTerm.parse(setting.value()));
            } else {
                cached.set(keyParts[2], parseBackend(setting.value()));
            }
            vars.put(CACHED_BACKEND_VARIABLE, cached.toString());
            return;
        }
        if (keyParts[1].isEmpty() && ErlangTerm.parse(setting.value()) instanceof Sequence list) {
            list.elements().forEach(term -> entry(chain.size()).set(term));
        } else if (keyParts[1].matches("[0-9]{1,9}")) {
            entry(Integer.parseInt(keyParts[1])).set(keyParts[2], parseBackend(setting.value()));
        } else {
            throw new IllegalArgumentException("the position in the chain must be a number, as in auth_backends.1");
        }
        vars.put(
                CHAIN_VARIABLE,
                chain.isEmpty()
                        ? "none"
                        : chain.values().stream().map(Entry::toString).collect(Collectors.joining(",")));
    }

    private Entry entry(int position) {
        return chain.computeIfAbsent(position, ignored -> new Entry());
    }

    private static String parseBackend(ErlangTerm term) {
        if (term instanceof Sequence list && list.elements().size() == 1) {
            return parseBackend(list.elements().get(0));
        } else if (!term.isSimple()) {
            throw new IllegalArgumentException(
                    "an entry has one backend for authentication, and one for authorisation");
        }
        return parseBackend(term.word());
    }

    private static String parseBackend(String configured) {
        String name = configured.replaceFirst("^rabbit_auth_backend_", "").replaceFirst("^oauth$", "oauth2");
        if (!BACKENDS.contains(name)) {
            throw new IllegalArgumentException(
                    "Leveret has no backend '" + configured + "'. It has " + String.join(", ", BACKENDS));
        }
        return name;
    }
}
