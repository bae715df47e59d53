package io.leveret.ctl.client;

/** The command line is wrong. The message is followed by the given arguments and the usage of the command. */
public final class UsageFailure extends RuntimeException {
    private final int status;

    public UsageFailure(String text) {
        this(CtlFailure.USAGE, text);
    }

    public UsageFailure(int status, String text) {
        super(text, null, false, false);
        this.status = status;
    }

    public static UsageFailure badArgument(String what) {
        return new UsageFailure(CtlFailure.DATA, "Error (argument validation): Bad argument: " + what);
    }

    public int status() {
        return status;
    }
}
