package io.leveret.node.control.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import io.leveret.model.definition.ExchangeDefinition;
import io.leveret.model.definition.PolicyKey;
import io.leveret.node.broker.definitions.EffectivePolicy;
import io.leveret.node.control.view.EffectiveSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Finds the effects on the settings of a vhost's exchanges. Deterministic. Not thread-safe. */
final class ExchangeEffects {
    private static final Set<PolicyKey> KEYS = Set.of(PolicyKey.ALTERNATE_EXCHANGE);

    private final EffectList effects;

    /** The exchanges that lose their alternate exchange. */
    int alternatesLost;

    ExchangeEffects(EffectList effects) {
        this.effects = effects;
    }

    /** An exchange that exists in both states, and has a setting in one of them. */
    record Settings(String exchange, EffectiveSettings before, EffectiveSettings after) {
        @Nullable
        String oldAlternate() {
            return (String) before.values().get(PolicyKey.ALTERNATE_EXCHANGE);
        }

        @Nullable
        String newAlternate() {
            return (String) after.values().get(PolicyKey.ALTERNATE_EXCHANGE);
        }
    }

    static List<Settings> resolve(VhostChange change) {
        List<Settings> settings = new ArrayList<>();
        change.after.exchanges().forEach((name, exchange) -> {
            EffectivePolicy oldPolicy = change.before.policyOf(exchange);
            EffectivePolicy policy = change.after.policyOf(exchange);
            boolean isPlain =
                    exchange.arguments().isEmpty() && !concernsExchanges(oldPolicy) && !concernsExchanges(policy);
            ExchangeDefinition old =
                    isPlain || name.isEmpty() ? null : change.before.exchanges().get(name);
            if (old != null) {
                settings.add(new Settings(
                        name, EffectiveSettings.of(old, oldPolicy), EffectiveSettings.of(exchange, policy)));
            }
        });
        return settings;
    }

    private static boolean concernsExchanges(EffectivePolicy policy) {
        return PolicyScope.hasKeyForExchanges(policy.definition());
    }

    void compare(List<Settings> exchanges, Destinations oldDestinations, Destinations destinations) {
        for (Settings settings : exchanges) {
            KeyDiff keys = new KeyDiff(settings.before, settings.after);
            Finding finding = compareAlternates(settings, oldDestinations, destinations);
            keys.attribute(SettingsChange.EXCHANGE, finding == null ? List.of() : List.of(finding))
                    .forEach(effect -> effects.add(effect, settings.exchange));
            alternatesLost += keys.isLost(PolicyKey.ALTERNATE_EXCHANGE) ? 1 : 0;
        }
    }

    private static @Nullable Finding compareAlternates(
            Settings settings, Destinations oldDestinations, Destinations destinations) {
        String old = settings.oldAlternate();
        String next = settings.newAlternate();
        boolean wasRouted = old != null && !oldDestinations.behind(old).isEmpty();
        if (next == null) {
            if (old == null) {
                return null;
            }
            return wasRouted
                    ? Finding.of(Behaviour.ALTERNATE_LOST, "will drop unroutable messages", KEYS)
                    : Finding.of(
                            Behaviour.ALTERNATE_REMOVED,
                            "will lose an alternate exchange that leads to no queue",
                            KEYS);
        } else if (destinations.behind(next).isEmpty()) {
            return !wasRouted && next.equals(old)
                    ? null
                    : Finding.ofDeadEnd(
                            wasRouted ? Behaviour.ALTERNATE_LOST : Behaviour.ALTERNATE_UNROUTABLE,
                            Wording.of("will have no queue for unroutable messages"),
                            destinations.describeDeadEnd(next));
        } else if (!wasRouted) {
            return Finding.of(Behaviour.ALTERNATE_GAINED, "will pass unroutable messages on to a queue", KEYS);
        }
        return next.equals(old)
                ? null
                : Finding.of(Behaviour.ALTERNATE_REDIRECTED, "will send unroutable messages elsewhere", KEYS);
    }
}
