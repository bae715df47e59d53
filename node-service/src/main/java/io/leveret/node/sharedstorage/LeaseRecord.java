package io.leveret.node.sharedstorage;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The content of a lease file: one line of fixed length, so that renewals can overwrite it in place.
 *
 * @param isHeld false if the owner has stopped and will not write again
 * @param renewals the number of renewals in this epoch
 * @param leaseMillis how long the lease lasts after a renewal
 * @param owner a human-readable description of the owner
 */
record LeaseRecord(boolean isHeld, long renewals, long leaseMillis, String owner) {
    private static final String HELD = "held";
    private static final String FREE = "free";
    private static final int FIELD_COUNT = 4;

    String format() {
        return String.format(Locale.ROOT, "%s %016d %08d %s%n", isHeld ? HELD : FREE, renewals, leaseMillis, owner);
    }

    /** Parses a record. Returns null if the text is incomplete. */
    static @Nullable LeaseRecord parse(String text) {
        String[] fields = text.split("[ \n]", FIELD_COUNT + 1);
        if (fields.length <= FIELD_COUNT || !(fields[0].equals(HELD) || fields[0].equals(FREE))) {
            return null;
        }
        try {
            return new LeaseRecord(
                    fields[0].equals(HELD), Long.parseLong(fields[1]), Long.parseLong(fields[2]), fields[3]);
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
