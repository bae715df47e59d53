package io.leveret.model.view;

import io.leveret.model.RabbitMq;
import io.leveret.model.definition.PcreSyntax;
import io.leveret.model.definition.RabbitMqSupport.Advice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects and words the warnings of {@link RabbitMqCompatibility}. Not thread-safe. */
final class RabbitMqWarnings {
    private static final int MAX_NAMES = 10;

    private final List<String> lines = new ArrayList<>();
    private final Map<Group, Set<String>> namesByGroup = new LinkedHashMap<>();

    /** The object that a warning is about. */
    record Subject(String kind, String name, @Nullable String vhost) {}

    private record Group(String kind, @Nullable String vhost, String text) {}

    /** Adds a warning whose text continues "RabbitMQ 3.13.7". */
    void add(Subject subject, String text) {
        lines.add(format(new Group(subject.kind, subject.vhost, text), List.of(subject.name)));
    }

    /** Like {@link #add}, but objects with the same text share a line. For causes that one change removes for all. */
    void addShared(Subject subject, String text) {
        namesByGroup
                .computeIfAbsent(new Group(subject.kind, subject.vhost, text), group -> new LinkedHashSet<>())
                .add(subject.name);
    }

    /** @param remedy one or more sentences, without the last full stop */
    void addRefusal(Subject subject, String what, String remedy) {
        add(subject, "refuses " + what + ", which stops the import. " + remedy + ".");
    }

    void addMissingPlugin(Subject subject, String plugin) {
        addShared(subject, "needs the plugin " + plugin + ", or the import stops. Enable it first.");
    }

    /** Adds a warning if RabbitMQ cannot compile the pattern, or reads its syntax differently. */
    void checkPattern(Subject subject, String field, String pattern) {
        PcreSyntax.Problem problem = PcreSyntax.check(pattern);
        if (problem == null) {
            return;
        }
        String what = problem.construct() + " in the " + field;
        if (problem.isRefused()) {
            addRefusal(subject, what, "Rewrite the pattern for PCRE");
        } else {
            add(subject, "reads " + what + " differently, so other names match. Rewrite the pattern for PCRE.");
        }
    }

    List<String> toList() {
        List<String> all = new ArrayList<>(lines);
        namesByGroup.forEach((group, names) -> all.add(format(group, names)));
        return all;
    }

    /** Returns the consequence, followed by the remedy as a sentence. */
    static String describe(Advice advice) {
        String remedy = advice.remedy();
        return advice.consequence() + ". " + Character.toUpperCase(remedy.charAt(0)) + remedy.substring(1) + ".";
    }

    /** Quotes the first names, and counts the rest. */
    static String quote(Collection<String> names) {
        return names.stream().limit(MAX_NAMES).map(name -> "'" + name + "'").collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and " + (names.size() - MAX_NAMES) + " more" : "");
    }

    private static String format(Group group, Collection<String> names) {
        String kind = names.size() == 1 ? group.kind : group.kind.replaceFirst("y$", "ie") + "s";
        return kind + " " + quote(names) + (group.vhost == null ? "" : " in vhost '" + group.vhost + "'")
                + ": RabbitMQ " + RabbitMq.VERSION + " " + group.text;
    }
}
