package io.leveret.ctl.client;

/** The command line is wrong. The message is followed by the given arguments and the usage of the command. */
public final class UsageException extends RuntimeException {
    private final int status;

    public UsageException(String text) {
        this(CtlException.USAGE, text);
    }

    public UsageException(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    public static UsageException badArgument(String what) {
        return new UsageException(CtlException.DATA, "Error (argument validation): Bad argument: " + what);
    }

    public int status() {
        return status;
    }
}
