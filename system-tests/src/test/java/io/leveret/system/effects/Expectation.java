package io.leveret.system.effects;

import static org.assertj.core.api.Assertions.assertThat;

import io.leveret.model.control.Behaviour;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The claims that the effects of a change must make, and those that the probes can neither confirm nor refute. */
final class Expectation {
    /** Remarks on policies and on the placement of replicas, which change nothing that a message shows. */
    private static final Set<Behaviour> NOT_PROBED = EnumSet.of(
            Behaviour.POLICY_NOT_APPLIED,
            Behaviour.POLICY_PARTLY_APPLIED,
            Behaviour.POLICY_TIE,
            Behaviour.POLICY_MATCHES_NOTHING,
            Behaviour.KEY_WITHOUT_EFFECT,
            Behaviour.KEY_PARTLY_APPLIED,
            Behaviour.SETTING_CHANGED,
            Behaviour.MOVES_LEADER);

    /** Each element is a set of alternatives, of which one must be claimed. */
    private final Set<Set<Claim>> required = new LinkedHashSet<>();

    private final Set<Claim> allowed = new HashSet<>();

    void requireIf(boolean isObserved, String object, Behaviour... alternatives) {
        if (isObserved) {
            Set<Claim> claims = new LinkedHashSet<>();
            List.of(alternatives).forEach(behaviour -> claims.add(new Claim(object, behaviour, "")));
            required.add(claims);
            allowed.addAll(claims);
        }
    }

    void requireIf(boolean isObserved, Claim claim) {
        if (isObserved) {
            required.add(Set.of(claim));
            allowed.add(claim);
        }
    }

    void allowIf(boolean isPossible, String object, Behaviour... behaviours) {
        for (Behaviour behaviour : behaviours) {
            allowIf(isPossible, new Claim(object, behaviour, ""));
        }
    }

    void allowIf(boolean isPossible, Claim claim) {
        if (isPossible) {
            allowed.add(claim);
        }
    }

    /** Asserts that the claims match the observations in both directions, and returns those that a probe has proved. */
    Set<Claim> verify(Set<Claim> claims) {
        List<String> errors = new ArrayList<>();
        Set<Claim> proved = new HashSet<>();
        for (Set<Claim> alternatives : required) {
            List<Claim> made = alternatives.stream().filter(claims::contains).toList();
            if (made.size() != 1) {
                errors.add("observed, but " + (made.isEmpty() ? "not claimed: " : "claimed twice: ") + alternatives);
            }
            proved.addAll(made);
        }
        claims.stream()
                .filter(claim -> !allowed.contains(claim) && !NOT_PROBED.contains(claim.behaviour()))
                .forEach(claim -> errors.add("claimed, but not observed: " + claim));
        assertThat(errors).isEmpty();
        return proved;
    }
}
