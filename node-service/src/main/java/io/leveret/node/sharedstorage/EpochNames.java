package io.leveret.node.sharedstorage;

import java.nio.file.Path;
import java.util.Locale;

/** Formats and parses file names that contain an epoch number. */
final class EpochNames {
    private EpochNames() {}

    static String format(String prefix, long epoch) {
        return String.format(Locale.ROOT, "%s%08d", prefix, epoch);
    }

    /** Returns the epoch in the file's name, or 0 if the name does not match. */
    static long parse(String prefix, Path file) {
        String name = file.getFileName().toString();
        String digits = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        boolean isNumber = !digits.isEmpty() && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return isNumber ? Long.parseLong(digits) : 0;
    }
}
