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
import io.leveret.ctl.verb.Verbs;
import io.leveret.ctl.verb.process.LogVerbs;
import io.leveret.model.api.ExchangeOperations;
import io.leveret.model.api.NodeOperations;
import io.leveret.model.api.Operation.Call;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.ProcessOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.UserOperations;
import io.leveret.model.api.VhostOperations;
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
 * Completes a command line for the scripts in {@code deploy/completion}. Argument types are derived from each command's
 * usage line, so new commands need no changes here. Object names are fetched from the node, with a short timeout.
 */
public final class CommandCompleter {
    public static final String OPTION = "--auto-complete";

    private static final String TIMEOUT_SECONDS = "2";
    private static final Pattern PLACEHOLDER = Pattern.compile("<([^>]+)>");

    private final Function<CommandLineParser.ParsedArgs, Invocation> callFactory;
    private final String prefix;
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> options = new HashMap<>();
    private @Nullable Verb verb;
    /** The long name of the option whose value comes next. */
    private @Nullable String pendingOption;

    /** Parses the words up to the cursor. The last word is the one to complete, and may be empty. */
    CommandCompleter(List<String> typedWords, Function<CommandLineParser.ParsedArgs, Invocation> callFactory) {
        this.callFactory = callFactory;
        this.prefix = typedWords.isEmpty() ? "" : typedWords.get(typedWords.size() - 1);
        typedWords.subList(0, Math.max(0, typedWords.size() - 1)).forEach(this::consumeWord);
    }

    private void consumeWord(String word) {
        if (pendingOption != null) {
            options.put(pendingOption, word);
            pendingOption = null;
        } else if (word.startsWith("-")) {
            String[] parts = word.split("=", 2);
            pendingOption = knownOptions()
                    .filter(option -> option.hasValue() && option.names().contains(parts[0]))
                    .map(Option::name)
                    .findFirst()
                    .orElse(null);
            if (pendingOption != null && parts.length == 2) {
                consumeWord(parts[1]);
            }
        } else {
            words.add(word);
            verb = Verbs.find(words.get(0));
        }
    }

    private Stream<Option> knownOptions() {
        return CommandLineParser.listedOptions(verb).stream();
    }

    /** Returns the sorted candidates, omitting names with control characters, which the shell would print raw. */
    List<String> candidates() {
        Collection<String> values = pendingOption == null && prefix.startsWith("-")
                ? knownOptions().map(option -> "--" + option.name()).toList()
                : values(pendingOption == null ? nextArgument() : pendingOption);
        return values.stream()
                .filter(value -> !value.isEmpty() && value.startsWith(prefix))
                .filter(value -> value.chars().noneMatch(Character::isISOControl))
                .sorted()
                .toList();
    }

    /** Returns the usage line's placeholder for the argument at the cursor, or an empty string if there is none. */
    private String nextArgument() {
        if (words.isEmpty()) {
            return "command";
        }
        if (verb == null || words.size() > verb.arguments().max()) {
            return "";
        }
        List<String> placeholders = PLACEHOLDER
                .matcher(verb.arguments().synopsis())
                .results()
                .map(match -> match.group(1))
                .toList();
        return placeholders.isEmpty() ? "" : placeholders.get(Math.min(words.size(), placeholders.size()) - 1);
    }

    private Collection<String> values(String kind) {
        String vhost = options.getOrDefault("vhost", "/");
        return switch (kind) {
            case "command" -> Verbs.ALL.stream().map(Verb::name).toList();
            case "column" -> verb == null ? List.of() : verb.arguments().columns();
            case "formatter" -> Listing.FORMATTERS;
            case "log_level" -> LogVerbs.LEVELS;
            case "apply-to" -> List.of("all", "exchanges", "queues");
            case "node", "seed_node", "existing_cluster_member_node" -> fetchNames(NodeOperations.LIST.at());
            case "id" -> fetchField("id", ProcessOperations.SET_ASIDE.at());
            case "vhost" -> fetchNames(VhostOperations.LIST.at());
            case "user", "username" -> fetchNames(UserOperations.LIST.at());
            case "queue" -> fetchNames(QueueOperations.LIST_IN_VHOST.at(vhost));
            case "exchange" -> fetchNames(ExchangeOperations.LIST_IN_VHOST.at(vhost));
            case "name" ->
                words.get(0).matches("(set|clear)_policy")
                        ? fetchNames(PolicyOperations.POLICIES.listInVhost.at(vhost))
                        : List.of();
            default -> List.of();
        };
    }

    private List<String> fetchNames(Call<?> request) {
        return fetchField("name", request);
    }

    private List<String> fetchField(String field, Call<?> request) {
        options.put("timeout", TIMEOUT_SECONDS);
        try {
            ControlClient client = callFactory
                    .apply(new CommandLineParser.ParsedArgs(List.of(), options))
                    .client();
            return client.send(request.withoutStats()).values().stream()
                    .map(element -> element.path(field).asString(""))
                    .toList();
        } catch (CtlException | UsageException | NodeUnreachableException e) {
            return List.of(); // no suggestions; running the command will report the error
        }
    }
}
