package io.leveret.model.settings;

import io.leveret.model.settings.ErlangTerm.Sequence;
import io.leveret.model.settings.ErlangTerm.Tuple;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects {@code auth_backends} and {@code auth_cache.cached_backend}, each for its variable. */
final class AuthChain {
    static final String CHAIN = "LEVERET_AUTH_BACKENDS";
    static final String CACHED = "LEVERET_AUTH_CACHE_BACKEND";

    private static final List<String> BACKENDS = List.of("internal", "ldap", "http", "oauth2", "cache");

    private final SortedMap<Integer, Entry> chain = new TreeMap<>();
    private final Entry cached = new Entry();

    /** As in RabbitMQ, a backend that has only one of the roles gets both. */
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
                set("authn", backend(pair.elements().get(0)));
                set("authz", backend(pair.elements().get(1)));
            } else {
                set("", backend(term));
            }
        }

        @Override
        public String toString() {
            return String.valueOf(authn).equals(authz) ? String.valueOf(authn) : authn + "+" + authz;
        }
    }

    /** @throws IllegalArgumentException with the reason, if the setting is invalid */
    void put(Setting setting, String variable, Map<String, String> variables) {
        String[] key = (setting.key() + "..").split("\\.", -1);
        if (variable.equals(CACHED)) {
            if (key[2].isEmpty()) {
                cached.set(ErlangTerm.parse(setting.value()));
            } else {
                cached.set(key[2], backend(setting.value()));
            }
            variables.put(CACHED, cached.toString());
            return;
        }
        if (key[1].isEmpty() && ErlangTerm.parse(setting.value()) instanceof Sequence list) {
            list.elements().forEach(each -> entry(chain.size()).set(each));
        } else if (key[1].matches("[0-9]{1,9}")) {
            entry(Integer.parseInt(key[1])).set(key[2], backend(setting.value()));
        } else {
            throw new IllegalArgumentException("the position in the chain must be a number, as in auth_backends.1");
        }
        variables.put(
                CHAIN,
                chain.isEmpty()
                        ? "none"
                        : chain.values().stream().map(Entry::toString).collect(Collectors.joining(",")));
    }

    private Entry entry(int position) {
        return chain.computeIfAbsent(position, key -> new Entry());
    }

    private static String backend(ErlangTerm term) {
        if (term instanceof Sequence list && list.elements().size() == 1) {
            return backend(list.elements().get(0));
        } else if (!term.isSimple()) {
            throw new IllegalArgumentException(
                    "an entry has one backend for authentication, and one for authorisation");
        }
        return backend(term.word());
    }

    private static String backend(String written) {
        String name = written.replaceFirst("^rabbit_auth_backend_", "").replaceFirst("^oauth$", "oauth2");
        if (!BACKENDS.contains(name)) {
            throw new IllegalArgumentException(
                    "Leveret has no backend '" + written + "'. It has " + String.join(", ", BACKENDS));
        }
        return name;
    }
}
