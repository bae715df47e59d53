package io.leveret.node.stomp;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The STOMP version and the server's heartbeat intervals (0 for none), as negotiated by CONNECT. Deterministic. */
record ConnectParameters(String version, long sendMillis, long receiveMillis) {

    static final String OLDEST_VERSION = "1.0";
    static final String NEWEST_VERSION = "1.2";
    static final List<String> VERSIONS = List.of(OLDEST_VERSION, "1.1", NEWEST_VERSION);

    private static final long MIN_HEARTBEAT_MILLIS = 1_000;
    private static final Pattern HEARTBEAT_PATTERN = Pattern.compile(" *([0-9]{1,10}) *, *([0-9]{1,10}) *");

    static ConnectParameters negotiate(Frame frame) {
        String acceptedVersions = frame.headers().getOrDefault("accept-version", OLDEST_VERSION);
        String version = Stream.of(acceptedVersions.split(",", -1))
                .map(String::strip)
                .filter(VERSIONS::contains)
                .max(Comparator.naturalOrder())
                .orElseThrow(() -> StompException.fatal(
                        "Version mismatch", "Supported versions are " + String.join(",", VERSIONS) + "\n"));
        Matcher matcher = HEARTBEAT_PATTERN.matcher(frame.headers().getOrDefault("heart-beat", "0,0"));
        if (!matcher.matches()) {
            throw StompException.fatal(
                    "Bad CONNECT", "'heart-beat' must be two numbers of milliseconds, such as 10000,10000.");
        }
        return new ConnectParameters(version, parseInterval(matcher.group(2)), parseInterval(matcher.group(1)));
    }

    private static long parseInterval(String digits) {
        long millis = Long.parseLong(digits);
        return millis == 0 ? 0 : Math.max(MIN_HEARTBEAT_MILLIS, millis);
    }

    /** Normalises a frame according to the negotiated version. */
    Frame normalise(Frame frame) {
        return version.equals(OLDEST_VERSION) ? frame.withTrimmedHeaders() : frame;
    }
}
