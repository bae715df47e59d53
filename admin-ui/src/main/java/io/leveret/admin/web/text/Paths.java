package io.leveret.admin.web.text;

import static io.leveret.model.PercentEncoding.encode;

import java.util.Map;

/** Builds the addresses of pages. */
public final class Paths {
    private Paths() {}

    /** A queue's page. */
    public static String queue(String vhost, String name) {
        return objectPath("queue", vhost, name);
    }

    /** The page that moves the messages of a queue. */
    public static String moves(String vhost, String name) {
        return "/queue/moves?in=" + encode(vhost) + "&name=" + encode(name);
    }

    /** An exchange's page. */
    public static String exchange(String vhost, String name) {
        return objectPath("exchange", vhost, name.isEmpty() ? Formats.DEFAULT_EXCHANGE : name);
    }

    /** A vhost's page. */
    public static String vhost(String name) {
        return isValidSegment(name) ? "/vhosts/" + encode(name) : "/vhost?name=" + encode(name);
    }

    /** Where a form leads that stands both in a list and on the page of a vhost. There it has the field {@code from}. */
    public static String returnPath(Map<String, String> fields, String vhost, String listPath) {
        return "vhost".equals(fields.get("from")) ? vhost(vhost) : listPath;
    }

    /** A name that cannot be part of a path goes into the query. */
    private static String objectPath(String kind, String vhost, String name) {
        return isValidSegment(vhost) && isValidSegment(name)
                ? "/" + kind + "s/" + encode(vhost) + "/" + encode(name)
                : "/" + kind + "?vhost=" + encode(vhost) + "&name=" + encode(name);
    }

    private static boolean isValidSegment(String name) {
        return !name.isEmpty()
                && !name.equals(".")
                && !name.equals("..")
                && name.chars().noneMatch(Character::isISOControl);
    }

    /** The form with a policy. */
    public static String editPolicy(String path, String vhost, String name) {
        return "/" + path + "?in=" + encode(vhost) + "&edit=" + encode(name) + "#edit";
    }

    /** The history of one object. */
    public static String history(String kind, String vhost, String name) {
        return "/history?kind=" + encode(kind) + "&vhost=" + encode(vhost) + "&name=" + encode(name);
    }
}
