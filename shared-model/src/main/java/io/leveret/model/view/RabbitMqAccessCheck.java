package io.leveret.model.view;

import io.leveret.model.ShortString;
import io.leveret.model.definition.RabbitMqPattern;
import io.leveret.model.view.DefinitionsView.ExportedVhost;
import io.leveret.model.view.RabbitMqWarnings.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the users, vhosts and permissions of an export for RabbitMQ. Not thread-safe. */
final class RabbitMqAccessCheck {
    private final DefinitionsView definitions;
    private final RabbitMqWarnings warnings;
    private final Map<@Nullable String, List<String>> nonAsciiNamesByVhost = new HashMap<>();

    RabbitMqAccessCheck(DefinitionsView definitions, RabbitMqWarnings warnings) {
        this.definitions = definitions;
        this.warnings = warnings;
    }

    void run() {
        definitions.queues().forEach(queue -> addName(queue.vhost(), queue.name()));
        definitions.exchanges().forEach(exchange -> addName(exchange.vhost(), exchange.name()));
        orEmpty(definitions.users()).forEach(this::checkUser);
        orEmpty(definitions.vhosts()).forEach(this::checkVhost);
        for (PermissionView permission : orEmpty(definitions.permissions())) {
            Subject subject = new Subject("user", permission.user(), permission.vhost());
            checkPermission(subject, "configure", permission.configure());
            checkPermission(subject, "write", permission.write());
            checkPermission(subject, "read", permission.read());
        }
        for (TopicPermissionView permission : orEmpty(definitions.topicPermissions())) {
            Subject subject = new Subject("user", permission.user(), permission.vhost());
            String suffix = " permission for the topics of '" + permission.exchange() + "'";
            warnings.checkPattern(subject, "write" + suffix, permission.write());
            warnings.checkPattern(subject, "read" + suffix, permission.read());
        }
    }

    private void addName(@Nullable String vhost, String name) {
        if (!isAscii(name)) {
            nonAsciiNamesByVhost
                    .computeIfAbsent(vhost, key -> new ArrayList<>())
                    .add(name);
        }
    }

    private void checkUser(UserView user) {
        Subject subject = new Subject("user", user.name(), null);
        checkTagLength(subject, user.tags());
        if (!user.tags().stream().allMatch(RabbitMqAccessCheck::isAscii)) {
            warnings.add(subject, "garbles tags that are not ASCII. Rename them.");
        }
        if (user.tags().contains(UserView.PROTECTED_TAG)) {
            warnings.add(
                    subject,
                    "ignores the tag " + UserView.PROTECTED_TAG
                            + ", so any administrator can change or delete the user. Review who has that tag.");
        }
    }

    private void checkVhost(ExportedVhost vhost) {
        Subject subject = new Subject("vhost", vhost.name(), null);
        checkTagLength(subject, orEmpty(vhost.tags()));
        VhostView.Metadata metadata = vhost.metadata();
        if (metadata != null && Boolean.TRUE.equals(metadata.isProtected())) {
            warnings.add(
                    subject,
                    "ignores protected_from_deletion, so any administrator can delete the vhost."
                            + " Review who has that tag.");
        }
    }

    /** RabbitMQ turns a tag into an Erlang atom, which is as limited as a short string. */
    private void checkTagLength(Subject subject, List<String> tags) {
        if (!tags.stream().allMatch(ShortString::fits)) {
            warnings.addRefusal(subject, "a tag of over " + ShortString.BYTES_MAX + " bytes", "Shorten it");
        }
    }

    private void checkPermission(Subject subject, String access, String expression) {
        warnings.checkPattern(subject, access + " permission", expression);
        List<String> names = nonAsciiNamesByVhost.get(subject.vhost());
        if (names == null) {
            return;
        }
        List<String> affected = names.stream()
                .filter(new RabbitMqPattern(expression)::differsFor)
                .toList();
        if (!affected.isEmpty()) {
            warnings.add(
                    subject,
                    "matches non-ASCII names byte by byte, so the " + access + " permission for "
                            + RabbitMqWarnings.quote(affected) + " is reversed. Change the pattern.");
        }
    }

    private static boolean isAscii(String text) {
        return text.chars().allMatch(c -> c < 128);
    }

    private static <T> List<T> orEmpty(@Nullable List<T> list) {
        return Objects.requireNonNullElse(list, List.of());
    }
}
