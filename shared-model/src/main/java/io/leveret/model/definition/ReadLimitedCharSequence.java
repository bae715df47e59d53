package io.leveret.model.definition;

/** A text that counts how often its characters are read, and ends a search that reads too many. One search. */
final class ReadLimitedCharSequence implements CharSequence {
    private final String text;
    private int readsLeft;

    /** @param maxReads how often {@link #charAt} may be called */
    ReadLimitedCharSequence(String text, int maxReads) {
        this.text = text;
        this.readsLeft = maxReads;
    }

    @Override
    public char charAt(int index) {
        if (--readsLeft < 0) {
            throw new TooManyReadsException();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    /** What a search has found. Reading that is not counted. */
    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }

    /** The search has reached its bound. */
    static final class TooManyReadsException extends RuntimeException {
        TooManyReadsException() {
            super("too many characters read", null, false, false);
        }
    }
}
