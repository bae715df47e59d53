package io.leveret.ctl;

import io.leveret.ctl.client.ControlClient;
import io.leveret.ctl.client.CtlException;
import io.leveret.ctl.client.NodeUnreachableException;
import io.leveret.ctl.client.UsageException;
import io.leveret.ctl.command.CommandLineParser;
import io.leveret.ctl.command.Invocation;
import io.leveret.ctl.command.Listing;
import io.leveret.ctl.command.Option;
import io.leveret.ctl.command.Verb;
import io.leveret.ctl.verb.LogVerbs;
import io.leveret.ctl.verb.Verbs;
import io.leveret.model.PercentEncoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Completes a command line for the scripts in {@code deploy/completion}. The usage line of a command says what each of its
 * arguments is, so a new command needs nothing here. Names come from the node, if it answers soon.
 */
public final class CommandCompleter {
    public static final String OPTION = "--auto-complete";

    private static final String TIMEOUT_SECONDS = "2";
    private static final Pattern PLACEHOLDER = Pattern.compile("<([^>]+)>");

    private final Function<CommandLineParser.ParsedCommandLine, Invocation> calls;
    private final String begun;
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private @Nullable Verb verb;
    /** The long name of the option whose value comes next. */
    private @Nullable String open;

    /** @param typed the words up to the cursor; the last one is to be completed, and may be empty */
    CommandCompleter(List<String> typed, Function<CommandLineParser.ParsedCommandLine, Invocation> calls) {
        this.calls = calls;
        this.begun = typed.isEmpty() ? "" : typed.get(typed.size() - 1);
        typed.subList(0, Math.max(0, typed.size() - 1)).forEach(this::read);
    }

    private void read(String word) {
        if (open != null) {
            options.put(open, word);
            open = null;
        } else if (word.startsWith("-")) {
            String[] parts = word.split("=", 2);
            open = known().filter(each -> each.hasValue() && each.spellings().contains(parts[0]))
                    .map(Option::name)
                    .findFirst()
                    .orElse(null);
            if (open != null && parts.length == 2) {
                read(parts[1]);
            }
        } else {
            words.add(word);
            verb = Verbs.find(words.get(0));
        }
    }

    private Stream<Option> known() {
        return CommandLineParser.options(verb).stream();
    }

    /** Sorted. A name with control characters is left out, because the shell would show it. */
    List<String> candidates() {
        Collection<String> all = open == null && begun.startsWith("-")
                ? known().map(each -> "--" + each.name()).toList()
                : values(open == null ? nextArgument() : open);
        return all.stream()
                .filter(each -> !each.isEmpty() && each.startsWith(begun))
                .filter(each -> each.chars().noneMatch(Character::isISOControl))
                .sorted()
                .toList();
    }

    /** What the usage line calls the argument at the cursor; empty if there is none. */
    private String nextArgument() {
        if (words.isEmpty()) {
            return "command";
        }
        if (verb == null || words.size() > verb.arguments().max()) {
            return "";
        }
        List<String> names = PLACEHOLDER
                .matcher(verb.arguments().synopsis())
                .results()
                .map(each -> each.group(1))
                .toList();
        return names.isEmpty() ? "" : names.get(Math.min(words.size(), names.size()) - 1);
    }

    private Collection<String> values(String kind) {
        String vhost = options.getOrDefault("vhost", "/");
        return switch (kind) {
            case "command" -> Verbs.ALL.stream().map(Verb::name).toList();
            case "column" -> verb == null ? List.of() : verb.arguments().columns();
            case "formatter" -> Listing.FORMATTERS;
            case "log_level" -> LogVerbs.LEVELS;
            case "apply-to" -> List.of("all", "exchanges", "queues");
            case "node", "seed_node", "existing_cluster_member_node" -> names("nodes");
            case "id" -> fields("id", "node", "process", "set-aside");
            case "vhost" -> names("vhosts");
            case "user", "username" -> names("users");
            case "queue" -> names("queues", vhost);
            case "exchange" -> names("exchanges", vhost);
            case "name" -> words.get(0).matches("(set|clear)_policy") ? names("policies", vhost) : List.of();
            default -> List.of();
        };
    }

    private List<String> names(String... path) {
        return fields("name", path);
    }

    private List<String> fields(String field, String... path) {
        options.put("timeout", TIMEOUT_SECONDS);
        try {
            ControlClient client = calls.apply(new CommandLineParser.ParsedCommandLine(List.of(), options))
                    .client();
            return client.get(PercentEncoding.path(path) + "?disable_stats=true").values().stream()
                    .map(each -> each.path(field).asString(""))
                    .toList();
        } catch (CtlException | UsageException | NodeUnreachableException e) {
            return List.of(); // the command itself will say what is wrong
        }
    }
}
