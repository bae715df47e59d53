package io.leveret.model.definition;

/** A character sequence that aborts a regex search after too many reads. Valid for a single search. */
final class ReadLimitedCharSequence implements CharSequence {
    private final String text;
    private int readsLeft;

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

    /** Does not count towards the read limit, because the regex engine calls it only to extract a match. */
    @Override
    public CharSequence subSequence(int start, int end) {
        return text.substring(start, end);
    }

    @Override
    public String toString() {
        return text;
    }

    /** Thrown when a search exceeds the read limit. */
    static final class TooManyReadsException extends RuntimeException {
        TooManyReadsException() {
            super("too many characters read", null, false, false);
        }
    }
}
