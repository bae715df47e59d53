package io.leveret.admin.policy;

import io.leveret.admin.web.text.Json;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;

/**
 * Records which policy and which effects the user has confirmed. It is sent in a hidden field, because the form stays
 * editable after the prompt. This guards against mistakes, not attacks: the API can save any policy.
 *
 * @param policy a digest of the form, and of the changes of settings that it was warned of
 * @param counts the displayed numbers of affected queues and mirrors. Byte counts are too volatile to include.
 */
record PolicyConfirmation(String policy, List<Integer> counts) {

    /** Creates the confirmation for a form, which must have passed validation. */
    static PolicyConfirmation of(PolicyForm form, @Nullable PolicyPreview effects) {
        List<SettingsChange> warnings = effects == null ? List.of() : PreviewPanel.warnings(effects);
        List<String> keys = warnings.stream()
                .map(change -> change.keys().toString())
                .sorted()
                .toList();
        int warned = warnings.stream().mapToInt(SettingsChange::count).sum();
        String json = Json.serialize(List.of(form.vhost(), form.name(), form.body(), keys));
        return new PolicyConfirmation(
                DigestUtils.md5DigestAsHex(json.getBytes(StandardCharsets.UTF_8)),
                effects == null
                        ? List.of()
                        : Stream.concat(
                                        Stream.of(
                                                effects.leadersMoved(),
                                                effects.mirrorsDropped(),
                                                effects.lessSafe(),
                                                warned),
                                        PolicyRisk.all(effects).stream().map(PolicyRisk::count))
                                .toList());
    }

    /** Returns the value for the hidden field. */
    String encode() {
        return policy + counts.stream().map(count -> "." + count).collect(Collectors.joining());
    }

    /** Whether the user has already confirmed this policy, with previewed effects no smaller than the current ones. */
    boolean isCoveredBy(String submitted) {
        String[] parts = submitted.split("\\.", -1);
        return submitted.matches(policy + "(\\.[0-9]{1,9}){" + counts.size() + "}")
                && IntStream.range(0, counts.size()).allMatch(i -> counts.get(i) <= Integer.parseInt(parts[i + 1]));
    }
}
