package io.leveret.node.sharedstorage;

import org.jspecify.annotations.Nullable;

/**
 * The content of a lease file, one line of text. Each renewal changes the number and no length, so the file is
 * overwritten in place.
 *
 * @param isHeld false: the owner has stopped and will not write again
 * @param renewals number of renewals in this epoch
 * @param leaseMillis the lease ends this long after a renewal
 * @param owner for people
 */
record LeaseRecord(boolean isHeld, long renewals, long leaseMillis, String owner) {
    private static final String HELD = "held";
    private static final String FREE = "free";
    private static final int PARTS = 4;

    String text() {
        return String.format("%s %016d %08d %s%n", isHeld ? HELD : FREE, renewals, leaseMillis, owner);
    }

    /** The record in this text, or null when the text is not complete. */
    static @Nullable LeaseRecord parse(String text) {
        String[] parts = text.split("[ \n]", PARTS + 1);
        if (parts.length <= PARTS || !(parts[0].equals(HELD) || parts[0].equals(FREE))) {
            return null;
        }
        try {
            return new LeaseRecord(parts[0].equals(HELD), Long.parseLong(parts[1]), Long.parseLong(parts[2]), parts[3]);
        } catch (NumberFormatException e) {
            return null;
        }
    }
}
