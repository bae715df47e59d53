package io.leveret.ctl.command;

import io.leveret.ctl.client.CtlException;
import io.leveret.model.Causes;
import io.leveret.model.UndecodedText;
import io.leveret.model.control.Credentials;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Reads a password or token from standard input, without echoing it on a terminal. */
public final class SecretInput {
    private static final String PROMPT = "Password or token: ";

    private SecretInput() {}

    /** Reads the secret. The prompt goes to {@code err} if standard output is not a terminal. */
    @SuppressWarnings("SystemConsoleNull") // System.console() can return null on Java 17 and 25
    public static String read(PrintStream err) {
        Console console = System.console();
        if (console != null) {
            char[] password = console.readPassword(PROMPT);
            if (password == null) {
                throw emptyInputError();
            }
            return requireDecoded(new String(password));
        }
        // Java has no console when the output goes to a pipe, although the input may still be a terminal.
        if (!stty("-echo")) {
            return readLine();
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stty("echo")));
        err.print(PROMPT);
        String line = readLine();
        err.println();
        return line;
    }

    /** Runs stty, and returns false if standard input is not a terminal. */
    private static boolean stty(String setting) {
        try {
            Process stty = new ProcessBuilder("stty", setting)
                    .redirectInput(ProcessBuilder.Redirect.INHERIT)
                    .start();
            return stty.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            return false;
        }
    }

    private static String readLine() {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        try {
            int next = System.in.read();
            if (next < 0) {
                throw emptyInputError();
            }
            for (; next >= 0 && next != '\n'; next = System.in.read()) {
                if (line.size() == Credentials.SECRET_BYTES_MAX) {
                    throw CtlException.error(
                            CtlException.USAGE,
                            "The password or token exceeds the limit of " + Credentials.SECRET_BYTES_MAX + " bytes");
                }
                line.write(next);
            }
        } catch (IOException e) {
            throw CtlException.error(CtlException.SOFTWARE, Causes.cannotRead("standard input", e));
        }
        return requireDecoded(line.toString(StandardCharsets.UTF_8).replaceFirst("\r$", ""));
    }

    /** Returns a secret from standard input, or throws if it has lost bytes in decoding. */
    public static String requireDecoded(String secret) {
        if (UndecodedText.isIn(secret)) {
            throw CtlException.error(CtlException.USAGE, UndecodedText.errorMessage("Standard input"));
        }
        return secret;
    }

    private static CtlException emptyInputError() {
        return CtlException.error(CtlException.USAGE, "Standard input is empty. Give the password or the token there");
    }
}
