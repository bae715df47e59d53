package io.leveret.node.sharedstorage;

import java.nio.file.Path;

/** Names with the number of an epoch. */
final class EpochNames {
    private EpochNames() {}

    static String format(String prefix, long epoch) {
        return String.format("%s%08d", prefix, epoch);
    }

    /** The epoch in the name of this file, or 0 when it has another name. */
    static long parse(String prefix, Path file) {
        String name = file.getFileName().toString();
        String digits = name.startsWith(prefix) ? name.substring(prefix.length()) : "";
        boolean isNumber = !digits.isEmpty() && digits.chars().allMatch(each -> each >= '0' && each <= '9');
        return isNumber ? Long.parseLong(digits) : 0;
    }
}
