package io.leveret.node.stomp;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a CONNECT frame agrees on, beside the login. Pure.
 *
 * @param sendMillis the interval of the node's heartbeats; 0: none
 * @param receiveMillis the interval of the client's heartbeats; 0: none
 */
record ConnectParameters(String version, long sendMillis, long receiveMillis) {

    static final String OLDEST = "1.0";
    static final String NEWEST = "1.2";
    static final List<String> VERSIONS = List.of(OLDEST, "1.1", NEWEST);

    private static final long HEARTBEAT_MILLIS_MIN = 1_000;
    private static final Pattern HEARTBEATS = Pattern.compile(" *([0-9]{1,10}) *, *([0-9]{1,10}) *");

    static ConnectParameters of(Frame connect) {
        String accepted = connect.headers().getOrDefault("accept-version", OLDEST);
        String version = Stream.of(accepted.split(",", -1))
                .map(String::strip)
                .filter(VERSIONS::contains)
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> StompException.fatal(
                        "Version mismatch", "Supported versions are " + String.join(",", VERSIONS)));
        Matcher beats = HEARTBEATS.matcher(connect.headers().getOrDefault("heart-beat", "0,0"));
        if (!beats.matches()) {
            throw StompException.fatal(
                    "Bad CONNECT", "'heart-beat' must be two numbers of milliseconds, such as 10000,10000.");
        }
        return new ConnectParameters(version, interval(beats.group(2)), interval(beats.group(1)));
    }

    private static long interval(String digits) {
        long millis = Long.parseLong(digits);
        return millis == 0 ? 0 : Math.max(HEARTBEAT_MILLIS_MIN, millis);
    }

    /** The frame as this version means it. */
    Frame read(Frame frame) {
        return version.equals(OLDEST) ? frame.trimmed() : frame;
    }
}
