package io.leveret.admin.policy;

import io.leveret.admin.web.text.Json;
import io.leveret.model.control.PolicyPreview;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.DigestUtils;

/**
 * What the button that confirms a policy agrees to. The form stays open for typing below the question, so the button
 * carries this as a hidden field. It guards against mistakes, not against users: they may save anything by the API.
 *
 * @param policy a digest of the form
 * @param counts the moves and harms that were shown; empty if there was no preview. Bytes are not among them, because
 *     they change all the time.
 */
record PolicyConfirmation(String policy, List<Integer> counts) {

    /** @param form without faults */
    static PolicyConfirmation of(PolicyForm form, @Nullable PolicyPreview effects) {
        String json = Json.serialize(List.of(form.vhost(), form.name(), form.body()));
        return new PolicyConfirmation(
                DigestUtils.md5DigestAsHex(json.getBytes(StandardCharsets.UTF_8)),
                effects == null
                        ? List.of()
                        : Stream.concat(
                                        Stream.of(effects.leadersMoved(), effects.mirrorsDropped(), effects.lessSafe()),
                                        PolicyRisk.all(effects).stream().map(PolicyRisk::count))
                                .toList());
    }

    /** The value of the hidden field. */
    String encode() {
        return policy + counts.stream().map(count -> "." + count).collect(Collectors.joining());
    }

    /** Whether the user has agreed to the same policy, with at least these effects. */
    boolean isCoveredBy(String submitted) {
        String[] confirmedCounts = submitted.split("\\.", -1);
        return submitted.matches(policy + "(\\.[0-9]{1,9}){" + counts.size() + "}")
                && IntStream.range(0, counts.size())
                        .allMatch(i -> counts.get(i) <= Integer.parseInt(confirmedCounts[i + 1]));
    }
}
