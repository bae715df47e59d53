package io.leveret.admin.web.page;

import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.BrokerUnavailableException;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Json;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.control.DeletionPreview;
import io.leveret.model.control.LegacyEffects;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.SettingsChange;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.springframework.util.DigestUtils;

/**
 * The effects of a change as a node reports them, for the template {@code fragments/effects}. A form that asks for
 * confirmation sends back {@link #token()}, so that the change is made only if its effects have not grown since. This
 * guards against mistakes, not attacks: the API makes any change without asking. Immutable.
 *
 * @param omitted the number of further effects that the node has left out
 * @param unknownReason why the effects are unknown, as a sentence; empty if they are known
 */
public record EffectList(List<SettingsChange> effects, int omitted, String unknownReason) {
    private static final String UNKNOWN_TOKEN = "unknown";
    private static final int DIGEST_CHARS = 8;

    /** One effect, formatted for display. */
    public record Row(SettingsChange effect) {
        public Pill severity() {
            String kind = switch (effect.severity()) {
                case MESSAGE_LOSS, OUTAGE -> "bad";
                case LESS_PROTECTION, INEFFECTIVE -> "warn";
                case INFO -> "";
            };
            return Pill.of(kind, effect.label());
        }

        public String sentence() {
            return effect.sentence() + ".";
        }

        public List<String> names() {
            return effect.namesBeyondSentence();
        }

        /** Returns a text such as "and 1,990 more" if {@link #names()} is incomplete, and an empty string otherwise. */
        public String remainder() {
            int remaining = effect.count() - effect.names().size();
            return remaining <= 0 || names().isEmpty() ? "" : "and " + Formats.number(remaining) + " more";
        }
    }

    public static EffectList of(List<SettingsChange> effects) {
        return new EffectList(effects, 0, "");
    }

    public static EffectList of(PolicyPreview preview, boolean isDeletion) {
        return new EffectList(LegacyEffects.complete(preview, isDeletion), preview.changesOmitted(), "");
    }

    public static EffectList unknown(String reason) {
        return new EffectList(List.of(), 0, reason);
    }

    /** Creates the list for a preview that has failed. */
    public static EffectList unknown(RuntimeException failure) {
        String reason = ErrorMessages.inWords(String.valueOf(failure.getMessage()));
        return unknown("The preview has failed: " + reason + (reason.endsWith(".") ? "" : "."));
    }

    /** Asks a node for the effects of a deletion. A failure makes them unknown, and does not prevent the deletion. */
    public static EffectList ofDeletion(BrokerQueries queries, Call<DeletionPreview> preview) {
        try {
            return of(queries.get(preview).effects());
        } catch (BrokerRefusedException e) {
            return e.status() == 404
                    ? unknown("The node runs a release before 1.4.0, or the object no longer exists.")
                    : unknown(e);
        } catch (BrokerUnavailableException e) {
            return unknown(e);
        }
    }

    public List<Row> rows() {
        return effects.stream().map(Row::new).toList();
    }

    public boolean isUnknown() {
        return !unknownReason.isEmpty();
    }

    /** Whether the change is known to have no effects. */
    public boolean isEmpty() {
        return !isUnknown() && effects.isEmpty();
    }

    /** Whether a node before release 1.4.0 made the list. Such a node reports only changed policy keys. */
    public boolean isPartial() {
        return effects.stream().anyMatch(effect -> effect.behaviour() == null);
    }

    /** Whether the effects are in several vhosts, so that each must name its own. */
    public boolean spansVhosts() {
        return effects.stream().map(SettingsChange::vhost).distinct().count() > 1;
    }

    public boolean needsConfirmation() {
        return isUnknown() || !confirmedCounts().isEmpty();
    }

    /** Encodes the effects that need confirmation, for a hidden field. It is never empty. */
    public String token() {
        return isUnknown()
                ? UNKNOWN_TOKEN
                : confirmedCounts().entrySet().stream()
                        .map(entry -> "." + entry.getKey() + "-" + entry.getValue())
                        .collect(Collectors.joining("", "known", ""));
    }

    /** Whether the list with this token had each effect that needs confirmation now, for at least as many objects. */
    public boolean isCoveredBy(String token) {
        if (isUnknown()) {
            return token.equals(UNKNOWN_TOKEN);
        }
        Map<String, Long> agreed = new HashMap<>();
        for (String entry : token.split("\\.", -1)) {
            if (entry.matches("[0-9a-f]{" + DIGEST_CHARS + "}-[0-9]{1,18}")) {
                agreed.put(entry.substring(0, DIGEST_CHARS), Long.valueOf(entry.substring(DIGEST_CHARS + 1)));
            }
        }
        return confirmedCounts().entrySet().stream()
                .allMatch(entry -> entry.getValue() <= agreed.getOrDefault(entry.getKey(), -1L));
    }

    /** Returns the number of affected objects by the digest of each effect that needs confirmation. */
    private Map<String, Long> confirmedCounts() {
        return effects.stream()
                .filter(effect -> effect.severity().needsConfirmation())
                .collect(
                        Collectors.toMap(EffectList::digest, effect -> (long) effect.count(), Long::sum, TreeMap::new));
    }

    /** Identifies an effect. The sentence is left out, because its numbers of messages and consumers keep changing. */
    private static String digest(SettingsChange effect) {
        String identity = Json.serialize(List.of(
                effect.vhost(),
                effect.kind(),
                effect.effect(),
                String.valueOf(effect.behaviour()),
                effect.keys(),
                effect.reasons()));
        return DigestUtils.md5DigestAsHex(identity.getBytes(StandardCharsets.UTF_8))
                .substring(0, DIGEST_CHARS);
    }
}
