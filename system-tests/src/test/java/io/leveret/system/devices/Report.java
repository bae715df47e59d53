package io.leveret.system.devices;

/**
 * A message of a device.
 *
 * @param number the sequence number of a reading or, for a status, of the connection
 */
record Report(String device, Kind kind, int number) {
    enum Kind {
        READING,
        ONLINE,
        /** The will. */
        OFFLINE
    }

    static Report parse(String payload) {
        String[] fields = payload.split(" ");
        return new Report(fields[0], Kind.valueOf(fields[1]), Integer.parseInt(fields[2]));
    }

    /** Returns the topic below the fleet's prefix. */
    String topic() {
        return device + (kind == Kind.READING ? "/reading" : "/status");
    }

    /** Compares two reports of one topic. A connection's will is newer than its "online". */
    boolean isOlderThan(Report other) {
        return number == other.number ? kind.compareTo(other.kind) < 0 : number < other.number;
    }

    static Report newer(Report first, Report second) {
        return first.isOlderThan(second) ? second : first;
    }

    /** Returns the payload. */
    @Override
    public String toString() {
        return device + " " + kind + " " + number;
    }
}
