package io.leveret.admin.web.text;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Translates a node's error reasons into readable messages for the management UI. Nodes return RabbitMQ's reasons, with
 * Erlang terms, because scripts compare them. Deterministic.
 */
public final class ErrorMessages {
    /** The rewrite rules, applied in order. The patterns are narrow, so that object names are not rewritten. */
    private static final List<Rule> RULES = List.of(
            rule("^Validation failed\\s+", ""),
            rule("<<>>", "an empty text"),
            rule("<<\"(.{0,4096}?)\">>", "“$1”"),
            rule(
                    "^\\[\\{(“[^”]*”),.*] are not recognised policy settings\\.?",
                    "$1 is not a key of this kind of policy. Check its spelling."),
            rule("^Unrecognised terms \\[\\{(“[^”]*”),.*", "There is no limit $1."),
            rule("^pattern should be regular expression but is invalid: ", "The pattern is not a regular expression: "),
            rule("\\{\"([^\"]*)\",\\s*(\\d+)}$", "$1 at position $2."),
            rule("^no policy provided$", "The definition is empty. Give it a key, such as ha-mode = all."),
            rule(", none given$", " in ha-params, which is missing."),
            rule("^\\[\\{key_missing,(\\w+)}.*", "The field $1 is missing."),
            rule("^invalid arg ", "Invalid argument "),
            rule("^inequivalent arg ", "It exists already, with another value of "),
            rule("of queue type rabbit_(\\w+)_queue$", "because $1 queues do not have it"),
            rule("\\{unacceptable_type,\\w+}", "the value has the wrong type"),
            rule("\"expected integer, got \\w+\"", "the value must be a whole number, of type Number"),
            rule("\\{value_negative,(-\\d+)}", "$1 is negative"),
            rule("\\{value_zero,0}", "the value must be more than 0"),
            rule("\\{(?:value_too_large|max_value_exceeded),(\\d+)}", "$1 is too large"),
            rule("\\{value_too_long,(\\d+)}", "it has $1 bytes, and at most 255 are allowed"),
            rule("\\{leftover_string,\".*\"}|no_integer$", "the value must be a whole number"),
            rule(": routing_key_but_no_dlx_defined$", ": it needs x-dead-letter-exchange, too"),
            rule(": invalid_dlx_strategy$", ": it must be at-most-once or at-least-once"),
            rule(": invalid_overflow$", ": it must be drop-head, reject-publish or reject-publish-dlx"),
            rule("^vhost_not_found$", "The virtual host does not exist."),
            rule("^vhost_or_user_not_found$", "The virtual host or the user does not exist."),
            rule("^Not Found$", "Something that the form names does not exist. Check the names in it."),
            rule(
                    "^Access refused\\.$",
                    "Access refused. Your permissions in this virtual host do not cover the name, or it is reserved."));

    private ErrorMessages() {}

    private record Rule(Pattern pattern, String words) {}

    private static Rule rule(String pattern, String replacement) {
        return new Rule(Pattern.compile(pattern), replacement);
    }

    /** Returns a readable message. A reason that is already readable is returned unchanged. */
    public static String inWords(String reason) {
        String text = reason.strip();
        for (Rule rule : RULES) {
            text = rule.pattern().matcher(text).replaceAll(rule.words());
        }
        return text;
    }
}
