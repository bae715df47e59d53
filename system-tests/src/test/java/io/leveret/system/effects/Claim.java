package io.leveret.system.effects;

import io.leveret.model.control.Behaviour;
import io.leveret.model.control.SettingsChange;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One statement of an effect about one object.
 *
 * @param reason the reason for dead-lettering that it concerns, or an empty string
 */
record Claim(String object, Behaviour behaviour, String reason) {
    /** The behaviours that are claimed for each reason separately. */
    static final Set<Behaviour> BY_REASON =
            Set.of(Behaviour.DEAD_LETTERS_KEPT, Behaviour.DEAD_LETTERS_LOST, Behaviour.DEAD_LETTERS_REDIRECTED);

    static Set<Claim> allOf(List<SettingsChange> effects) {
        Set<Claim> claims = new LinkedHashSet<>();
        for (SettingsChange effect : effects) {
            Behaviour behaviour =
                    Behaviour.valueOf(String.valueOf(effect.behaviour()).toUpperCase(Locale.ROOT));
            for (String reason : BY_REASON.contains(behaviour) ? effect.reasons() : List.of("")) {
                effect.names().forEach(name -> claims.add(new Claim(name, behaviour, reason)));
            }
        }
        return claims;
    }

    @Override
    public String toString() {
        return (object + " " + behaviour.code() + " " + reason).strip();
    }
}
