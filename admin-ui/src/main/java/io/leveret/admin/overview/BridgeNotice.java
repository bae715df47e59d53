package io.leveret.admin.overview;

import io.leveret.admin.web.text.Formats;
import io.leveret.model.view.BridgeSummary;
import java.util.ArrayList;
import java.util.List;

/** A warning on the overview page about shovels, federation links or queue migrations that are down or blocked. */
public record BridgeNotice(String text, String link) {
    static List<BridgeNotice> all(List<BridgeSummary> summaries) {
        return summaries.stream()
                .filter(summary -> summary.down() + summary.blocked() > 0)
                .map(summary -> switch (summary.kind()) {
                    case "federation" -> of(summary, "federation link", "/federation");
                    case "migration" -> of(summary, "migration bridge", "/migration");
                    default -> of(summary, "shovel", "/shovels");
                })
                .toList();
    }

    private static BridgeNotice of(BridgeSummary summary, String noun, String link) {
        List<String> parts = new ArrayList<>();
        if (summary.down() > 0) {
            parts.add(Formats.number(summary.down()) + " down");
        }
        if (summary.blocked() > 0) {
            parts.add(Formats.number(summary.blocked()) + " blocked");
        }
        return new BridgeNotice(Formats.count(summary.total(), noun) + ": " + String.join(", ", parts) + ".", link);
    }
}
