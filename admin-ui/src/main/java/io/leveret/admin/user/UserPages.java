package io.leveret.admin.user;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.EffectList;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.DeletionOperations;
import io.leveret.model.api.PermissionOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.api.UserOperations;
import io.leveret.model.control.PermissionDeclaration;
import io.leveret.model.control.TopicPermissionDeclaration;
import io.leveret.model.control.UserDeclaration;
import io.leveret.model.view.PermissionView;
import io.leveret.model.view.TopicPermissionView;
import io.leveret.model.view.UserView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** The Admin &gt; Users page, which manages users with their tags, passwords and permissions. */
@Page
class UserPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    UserPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    public record UserRow(UserView user, List<PermissionView> permissions, List<TopicPermissionView> topics) {
        public String name() {
            return user.name();
        }

        /** Whether only the CLI can change or delete the user. */
        public boolean isLocked() {
            return user.tags().contains(UserView.PROTECTED_TAG);
        }

        /** Whether the user has no password and therefore cannot log in with one. */
        public boolean isWithoutPassword() {
            return user.passwordHash().isEmpty();
        }
    }

    @GetMapping("/users")
    @RequiresTag(Tag.ADMINISTRATOR)
    String list(@RequestParam Map<String, String> query, @ModelAttribute("frame") PageFrame frame, Model model) {
        List<PermissionView> permissions = queries.get(PermissionOperations.LIST.at());
        List<TopicPermissionView> topics = queries.get(PermissionOperations.LIST_TOPICS.at());
        List<UserRow> rows = queries.get(UserOperations.LIST.at()).stream()
                .map(user -> new UserRow(
                        user,
                        permissions.stream()
                                .filter(permission -> permission.user().equals(user.name()))
                                .toList(),
                        topics.stream()
                                .filter(permission -> permission.user().equals(user.name()))
                                .toList()))
                .toList();
        model.addAttribute("rows", rows);
        String edit = query.get("edit");
        UserView edited = edit == null ? null : queries.get(UserOperations.GET.at(edit));
        model.addAttribute("forms", UserForms.of(edited, permissions, topics, query));
        return "user/list";
    }

    @PostMapping("/users")
    @RequiresTag(Tag.ADMINISTRATOR)
    String submit(
            @RequestParam Map<String, String> fields,
            @RequestParam(name = "tag", defaultValue = "") List<String> tags,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        String name = fields.getOrDefault("name", "");
        try {
            switch (fields.getOrDefault("do", "")) {
                // Strip only a newly typed name. An existing user's name may start or end with a space.
                case "save" ->
                    flash.addFlashAttribute(
                            "done", save(fields.containsKey("edited") ? name : name.strip(), fields, tags));
                case "delete" -> delete(name, fields, flash);
                case "permit" -> {
                    setPermission(name, fields);
                    flash.addFlashAttribute("done", "The permission of " + name + " is set.");
                }
                case "revoke" -> revoke(name, fields, flash);
                case "permit-topic" -> {
                    setTopicPermission(name, fields);
                    flash.addFlashAttribute("done", "The topic permission of " + name + " is set.");
                }
                case "revoke-topic" -> revokeTopics(name, fields, flash);
                default -> flash.addFlashAttribute("refused", "There is no such action.");
            }
        } catch (BrokerRefusedException e) {
            flash.addFlashAttribute("refused", e.error().reason());
        }
        return "redirect:" + returnPath(fields);
    }

    private static String returnPath(Map<String, String> fields) {
        return Paths.returnPath(fields, fields.getOrDefault("in", "/"), "/users");
    }

    private String save(String name, Map<String, String> fields, List<String> tags) {
        String password = fields.getOrDefault("password", "");
        UserView existing = queries.find(UserOperations.GET.at(name)).orElse(null);
        boolean keepPassword = password.isEmpty() && existing != null;
        List<String> mergedTags = mergeTags(existing, fields, tags);
        UserDeclaration declaration = new UserDeclaration(
                password.isEmpty() ? null : password,
                keepPassword && existing != null ? existing.passwordHash() : null,
                keepPassword && existing != null ? existing.hashingAlgorithm() : null,
                mergedTags);
        commands.apply(UserOperations.SAVE.at(name).withBody(declaration));
        String message = "User " + name + " is saved "
                + (mergedTags.isEmpty() ? "without tags." : "with the tags: " + String.join(", ", mergedTags) + ".");
        if (keepPassword) {
            return message + " The password is unchanged.";
        }
        return password.isEmpty() ? message + " The user has no password, and cannot log in with one." : message;
    }

    /**
     * Merges the submitted tags with the existing ones. Tags are removed only if the form displayed them. Their order
     * is preserved, because any change to the tag list logs the user out.
     */
    private static List<String> mergeTags(
            @Nullable UserView existing, Map<String, String> fields, List<String> checked) {
        List<String> retained = new ArrayList<>(existing == null ? List.of() : existing.tags());
        if (fields.containsKey("edited")) {
            retained.retainAll(checked);
        }
        List<String> typed = List.of(fields.getOrDefault("more-tags", "").split(",", -1));
        return Stream.of(retained, checked, typed)
                .flatMap(List::stream)
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    private void setTopicPermission(String name, Map<String, String> fields) {
        String vhost = fields.getOrDefault("in", "/");
        TopicPermissionDeclaration declaration = new TopicPermissionDeclaration(
                fields.getOrDefault("exchange", ""), fields.getOrDefault("write", ""), fields.getOrDefault("read", ""));
        commands.apply(PermissionOperations.SET_TOPIC.at(vhost, name).withBody(declaration));
    }

    private void setPermission(String name, Map<String, String> fields) {
        String vhost = fields.getOrDefault("in", "/");
        PermissionDeclaration declaration = new PermissionDeclaration(
                fields.getOrDefault("configure", ""),
                fields.getOrDefault("write", ""),
                fields.getOrDefault("read", ""));
        commands.apply(PermissionOperations.SET.at(vhost, name).withBody(declaration));
    }

    private void delete(String name, Map<String, String> fields, RedirectAttributes flash) {
        Confirmation.of(
                        "Delete user " + name + "?",
                        "The user’s password and permissions are deleted, and cannot be restored.",
                        "Delete user",
                        "/users")
                .withEffects(EffectList.ofDeletion(queries, DeletionOperations.USER.at(name)))
                .requireConfirmed(fields);
        commands.apply(UserOperations.DELETE.at(name));
        flash.addFlashAttribute("done", "User " + name + " is deleted.");
    }

    private void revoke(String name, Map<String, String> fields, RedirectAttributes flash) {
        String vhost = fields.getOrDefault("in", "");
        Confirmation.of(
                        "Clear the permission of " + Formats.qualified(name, vhost) + "?",
                        EffectList.ofDeletion(queries, DeletionOperations.PERMISSION.at(vhost, name)),
                        "Clear permission",
                        returnPath(fields))
                .requireConfirmed(fields);
        commands.apply(PermissionOperations.CLEAR.at(vhost, name));
        flash.addFlashAttribute("done", "The permission of " + Formats.qualified(name, vhost) + " is deleted.");
    }

    private void revokeTopics(String name, Map<String, String> fields, RedirectAttributes flash) {
        String vhost = fields.getOrDefault("in", "");
        Confirmation.of(
                        "Clear all topic permissions of " + Formats.qualified(name, vhost) + "?",
                        EffectList.ofDeletion(queries, DeletionOperations.TOPIC_PERMISSIONS.at(vhost, name)),
                        "Clear topic permissions",
                        returnPath(fields))
                .requireConfirmed(fields);
        commands.apply(PermissionOperations.CLEAR_TOPICS.at(vhost, name));
        flash.addFlashAttribute("done", "The topic permissions of " + Formats.qualified(name, vhost) + " are deleted.");
    }
}
