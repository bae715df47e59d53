package io.leveret.ctl.command;

import io.leveret.model.UndecodedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the arguments of this process that Java could not decode in the locale's encoding. */
public final class ArgumentEncoding {
    private ArgumentEncoding() {}

    /** Returns an error message for the first such argument. It omits the argument, which may be a password. */
    public static Optional<String> validate(String[] args) {
        for (int i = 0; i < args.length; i++) {
            if (UndecodedText.isIn(args[i]) && !isLiteral(args[i])) {
                return Optional.of("argument " + (i + 1) + " is not valid in the locale's encoding, "
                        + System.getProperty("sun.jnu.encoding")
                        + ". Save the script as UTF-8, and set LC_ALL to a UTF-8 locale from 'locale -a'.");
            }
        }
        return Optional.empty();
    }

    /** Whether the caller has passed U+FFFD itself, for example to delete an object that has it in its name. */
    private static boolean isLiteral(String arg) {
        try {
            return Files.readString(Path.of("/proc/self/cmdline")).contains(arg);
        } catch (IOException e) {
            return false; // the command line is not UTF-8, or this system does not expose its bytes
        }
    }
}
