package io.leveret.admin.user;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.ControlPath;
import io.leveret.admin.security.RequiresTag;
import io.leveret.admin.security.Tag;
import io.leveret.admin.web.page.Confirmation;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.text.Paths;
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

/** Admin &gt; Users: tags, passwords, permissions per virtual host. */
@Page
class UserPages {
    private final BrokerQueries queries;
    private final BrokerCommands commands;

    UserPages(BrokerQueries queries, BrokerCommands commands) {
        this.queries = queries;
        this.commands = commands;
    }

    /** A user and the user's permissions. */
    public record UserRow(UserView user, List<PermissionView> permissions, List<TopicPermissionView> topics) {
        public String name() {
            return user.name();
        }

        /** Whether the user has no password and therefore cannot log in with one. */
        public boolean isWithoutPassword() {
            return user.passwordHash().isEmpty();
        }
    }

    @GetMapping("/users")
    @RequiresTag(Tag.ADMINISTRATOR)
    String list(@RequestParam Map<String, String> query, @ModelAttribute("frame") PageFrame frame, Model model) {
        List<PermissionView> permissions = queries.list(ControlPath.of("permissions"), PermissionView.class);
        List<TopicPermissionView> topics = queries.list(ControlPath.of("topic-permissions"), TopicPermissionView.class);
        List<UserRow> rows = queries.list(ControlPath.of("users"), UserView.class).stream()
                .map(user -> new UserRow(
                        user,
                        permissions.stream()
                                .filter(one -> one.user().equals(user.name()))
                                .toList(),
                        topics.stream()
                                .filter(one -> one.user().equals(user.name()))
                                .toList()))
                .toList();
        model.addAttribute("rows", rows);
        String edit = query.get("edit");
        UserView edited = edit == null ? null : queries.get(UserMutations.path(edit), UserView.class);
        model.addAttribute("forms", UserForms.of(edited, permissions, topics, query));
        return "user/list";
    }

    @PostMapping("/users")
    @RequiresTag(Tag.ADMINISTRATOR)
    String change(
            @RequestParam Map<String, String> fields,
            @RequestParam(name = "tag", defaultValue = "") List<String> tags,
            @ModelAttribute("frame") PageFrame frame,
            RedirectAttributes flash) {
        String name = fields.getOrDefault("name", "");
        try {
            switch (fields.getOrDefault("do", "")) {
                // Only a typed name is stripped. Any other names a user who exists, perhaps with a space.
                case "save" ->
                    flash.addFlashAttribute(
                            "done", save(fields.containsKey("edited") ? name : name.strip(), fields, tags));
                case "delete" -> delete(name, fields, flash);
                case "permit" -> {
                    permit(name, fields);
                    flash.addFlashAttribute("done", "The permission of " + name + " is set.");
                }
                case "revoke" -> revoke(name, fields, flash);
                case "permit-topic" -> {
                    permitTopic(name, fields);
                    flash.addFlashAttribute("done", "The topic permission of " + name + " is set.");
                }
                case "revoke-topic" -> revokeTopics(name, fields, flash);
                default -> flash.addFlashAttribute("refused", "There is no such action.");
            }
        } catch (BrokerRefusedException refused) {
            flash.addFlashAttribute("refused", refused.error().reason());
        }
        return "redirect:" + back(fields);
    }

    private static String back(Map<String, String> fields) {
        return Paths.vhostIfAsked(fields, fields.getOrDefault("in", "/"), "/users");
    }

    private String save(String name, Map<String, String> fields, List<String> tags) {
        String password = fields.getOrDefault("password", "");
        UserView present =
                queries.find(UserMutations.path(name), UserView.class).orElse(null);
        boolean isKept = password.isEmpty() && present != null;
        List<String> all = tags(present, fields, tags);
        UserDeclaration declaration = new UserDeclaration(
                password.isEmpty() ? null : password,
                isKept && present != null ? present.passwordHash() : null,
                isKept && present != null ? present.hashingAlgorithm() : null,
                all);
        commands.apply(UserMutations.save(name, declaration));
        String saved = "User " + name + " is saved "
                + (all.isEmpty() ? "without tags." : "with the tags: " + String.join(", ", all) + ".");
        if (isKept) {
            return saved + " The password is unchanged.";
        }
        return password.isEmpty() ? saved + " The user has no password, and cannot log in with one." : saved;
    }

    /** Only a form that has shown the user's tags can take one away. They keep their order, or sessions would end. */
    private static List<String> tags(@Nullable UserView present, Map<String, String> fields, List<String> ticked) {
        List<String> kept = new ArrayList<>(present == null ? List.of() : present.tags());
        if (fields.containsKey("edited")) {
            kept.retainAll(ticked);
        }
        List<String> typed = List.of(fields.getOrDefault("more-tags", "").split(",", -1));
        return Stream.of(kept, ticked, typed)
                .flatMap(List::stream)
                .map(String::strip)
                .filter(tag -> !tag.isEmpty())
                .distinct()
                .toList();
    }

    private void permitTopic(String name, Map<String, String> fields) {
        String in = fields.getOrDefault("in", "/");
        TopicPermissionDeclaration declaration = new TopicPermissionDeclaration(
                fields.getOrDefault("exchange", ""), fields.getOrDefault("write", ""), fields.getOrDefault("read", ""));
        commands.apply(UserMutations.permitTopic(in, name, declaration));
    }

    private void permit(String name, Map<String, String> fields) {
        String in = fields.getOrDefault("in", "/");
        PermissionDeclaration declaration = new PermissionDeclaration(
                fields.getOrDefault("configure", ""),
                fields.getOrDefault("write", ""),
                fields.getOrDefault("read", ""));
        commands.apply(UserMutations.permit(in, name, declaration));
    }

    private void delete(String name, Map<String, String> fields, RedirectAttributes flash) {
        Confirmation.of(
                        "Delete user " + name + "?",
                        "The user’s password and permissions are deleted, and cannot be restored.",
                        "Delete user",
                        "/users")
                .askUnlessConfirmed(fields);
        commands.apply(UserMutations.delete(name));
        flash.addFlashAttribute("done", "User " + name + " is deleted.");
    }

    private void revoke(String name, Map<String, String> fields, RedirectAttributes flash) {
        String in = fields.getOrDefault("in", "");
        Confirmation.of(
                        "Clear the permission of " + name + " in " + in + "?",
                        "The user’s clients can no longer use this virtual host.",
                        "Clear permission",
                        back(fields))
                .askUnlessConfirmed(fields);
        commands.apply(UserMutations.revoke(in, name));
        flash.addFlashAttribute("done", "The permission of " + name + " in " + in + " is deleted.");
    }

    private void revokeTopics(String name, Map<String, String> fields, RedirectAttributes flash) {
        String in = fields.getOrDefault("in", "");
        Confirmation.of(
                        "Clear all topic permissions of " + name + " in " + in + "?",
                        "The user may then use every routing key, at all topic exchanges there.",
                        "Clear topic permissions",
                        back(fields))
                .askUnlessConfirmed(fields);
        commands.apply(UserMutations.revokeTopics(in, name));
        flash.addFlashAttribute("done", "The topic permissions of " + name + " in " + in + " are deleted.");
    }
}
