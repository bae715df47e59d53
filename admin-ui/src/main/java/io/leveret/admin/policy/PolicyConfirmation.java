package io.leveret.admin.policy;

import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.text.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.util.DigestUtils;

/**
 * Records which policy and which effects the user has confirmed. It is sent in a hidden field, because the form stays
 * editable after the prompt. This guards against mistakes, not attacks: the API can save any policy.
 *
 * @param policy a digest of the form, and of the keys of other policies that it displaces or overrides
 * @param moves its byte count is too volatile to compare
 */
record PolicyConfirmation(String policy, ReplicaMoves moves, EffectList effects) {
    private static final Pattern ENCODED = Pattern.compile("(\\w+)_([0-9]{1,9})_([0-9]{1,9})_(.*)");

    static PolicyConfirmation of(PolicyDraft draft) {
        PolicyForm form = draft.form();
        List<String> overridden = draft.sideEffects().stream()
                .map(effect -> effect.keys().toString())
                .sorted()
                .toList();
        String json =
                Json.serialize(List.of(form.vhost(), form.name(), form.body(), draft.displacedKeys(), overridden));
        return new PolicyConfirmation(
                DigestUtils.md5DigestAsHex(json.getBytes(StandardCharsets.UTF_8)), draft.moves(), draft.effects());
    }

    /** Returns the value for the hidden field. */
    String encode() {
        return policy + "_" + moves.leadersMoved() + "_" + moves.mirrorsDropped() + "_" + effects.token();
    }

    /** Whether the user has already confirmed this policy, with previewed effects no smaller than the current ones. */
    boolean isCoveredBy(String submitted) {
        Matcher agreed = ENCODED.matcher(submitted);
        return agreed.matches()
                && agreed.group(1).equals(policy)
                && moves.leadersMoved() <= Integer.parseInt(agreed.group(2))
                && moves.mirrorsDropped() <= Integer.parseInt(agreed.group(3))
                && effects.isCoveredBy(agreed.group(4));
    }
}
