package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerCommands;
import io.leveret.admin.cluster.BrokerQueries;
import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.cluster.QueueList;
import io.leveret.admin.security.SignedInUser;
import io.leveret.admin.web.form.DefinitionRow;
import io.leveret.admin.web.page.NoAccessException;
import io.leveret.admin.web.page.Page;
import io.leveret.admin.web.page.PageFrame;
import io.leveret.admin.web.page.TableList;
import io.leveret.admin.web.text.Formats;
import io.leveret.admin.web.text.Paths;
import io.leveret.model.api.ClusterOperations;
import io.leveret.model.api.PolicyOperations;
import io.leveret.model.api.QueueOperations;
import io.leveret.model.api.Tag;
import io.leveret.model.control.PolicyPreview;
import io.leveret.model.control.PolicyUsage;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.QueueType;
import io.leveret.model.view.FeatureView;
import io.leveret.model.view.PolicyView;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.mvc.support.RedirectAttributes;

/** Serves the pages that list and edit policies and operator policies. The latter allow fewer keys. */
@Page
class PolicyPages {
    private static final String PATH_PATTERN = "{path:policies|operator-policies}";
    private static final String POLICIES = "policies";
    private static final String VIEW = "policy/list";

    private static final TableList.Columns<PolicyRow> COLUMNS = new TableList.Columns<>(
            Map.of(
                    "name", Comparator.comparing(PolicyRow::name),
                    "priority",
                            Comparator.comparing((PolicyRow row) -> row.policy().priority())
                                    .thenComparing(Comparator.comparing(PolicyRow::name)
                                            .reversed()),
                    "matched",
                            Comparator.comparing((PolicyRow row) -> matchedCount(row))
                                    .thenComparing(PolicyRow::name)),
            "name",
            (row, text, parameters) -> text.test(row.name())
                    || text.test(row.policy().pattern())
                    || row.policy().definition().keySet().stream().anyMatch(text));

    private final BrokerQueries queries;
    private final BrokerCommands commands;
    private final QueueList queueList;
    private final PolicyDeleter deleter;
    private final DeadLetterQueueCreator deadLetterQueues;

    PolicyPages(BrokerQueries queries, BrokerCommands commands, QueueList queueList) {
        this.queueList = queueList;
        this.queries = queries;
        this.commands = commands;
        this.deleter = new PolicyDeleter(queries, commands);
        this.deadLetterQueues = new DeadLetterQueueCreator(queries, commands);
    }

    @GetMapping("/" + PATH_PATTERN)
    String list(
            @PathVariable String path,
            @RequestParam(defaultValue = "") String in,
            @RequestParam(defaultValue = "") String edit,
            @ModelAttribute("frame") PageFrame frame,
            HttpServletRequest request,
            Model model) {
        PolicyForm form = PolicyForm.empty(
                frame.vhost().isEmpty() ? "/" : frame.vhost(), path.equals(POLICIES) ? "all" : "queues");
        if (!edit.isEmpty()) {
            NoAccessException.requireVhostAccess(frame.user(), in);
            form = PolicyForm.of(queries.get(PolicyOperations.forPath(path).get.at(in, edit)));
        } else if (request.getParameter("retry") != null && path.equals(POLICIES)) {
            NoAccessException.requireVhostAccess(frame.user(), in);
            form = retryForm(in, request.getParameter("retry"), model);
        }
        return page(new EditorState(path, form, preview(path, form, frame, model)), frame, request, model);
    }

    /** Returns a form that adds retries on top of the policies of one queue, or to a copy if it cannot inherit. */
    private PolicyForm retryForm(String vhost, String queue, Model model) {
        QueueType type =
                QueueType.of(queries.get(QueueOperations.GET.at(vhost, queue)).type());
        PolicyStack current = PolicyStack.of(queries.get(PolicyOperations.POLICIES.listInVhost.at(vhost)), queue, type);
        List<String> unavailable = fetchUnavailableKeys();
        boolean inherits = !unavailable.contains(PolicyKey.INHERIT.key());
        String name = "retry-" + queue;
        Map<String, Object> keys = current.definition();
        if (current.contains(name)) {
            keys = queries.get(PolicyOperations.POLICIES.get.at(vhost, name)).definition();
        } else if (inherits) {
            // Dead letters keep going where they are expected.
            keys.keySet()
                    .retainAll(List.of(PolicyKey.DEAD_LETTER_EXCHANGE.key(), PolicyKey.DEAD_LETTER_ROUTING_KEY.key()));
        }
        model.addAttribute("createsQueue", !keys.containsKey(PolicyKey.DEAD_LETTER_EXCHANGE.key()));
        PolicyForm form = PolicyForm.of(new PolicyView(
                vhost, name, PolicyForm.exactPattern(queue), "queues", keys, current.priority() + 1, null));
        return omit(unavailable, PolicyPreset.RETRY.applyTo(form, current.contains(name)), model);
    }

    /** Returns the optional keys of presets that the cluster refuses until all nodes are upgraded. */
    private List<String> fetchUnavailableKeys() {
        List<String> enabled = queries.find(ClusterOperations.LIST_FEATURES.at()).orElse(List.of()).stream()
                .filter(flag -> flag.state().equals("enabled"))
                .map(FeatureView::name)
                .toList();
        return Stream.of(PolicyKey.INHERIT, PolicyKey.DELIVERY_COUNT_MODE)
                .filter(key -> !enabled.contains(key.featureFlag()))
                .map(PolicyKey::key)
                .toList();
    }

    private static PolicyForm omit(List<String> keys, PolicyForm form, Model model) {
        model.addAttribute(
                "omittedKeys",
                form.rows().stream()
                        .map(DefinitionRow::key)
                        .filter(keys::contains)
                        .toList());
        return form.without(keys);
    }

    /** Applies a button, whose value is the name of a preset or a key. */
    private PolicyForm add(String path, PolicyForm form, String button, Model model) {
        PolicyPreset preset = PolicyPreset.named(button).orElse(null);
        if (preset == null) {
            return form.add(button);
        }
        if (preset == PolicyPreset.RETRY && !form.has(PolicyKey.DEAD_LETTER_EXCHANGE)) {
            model.addAttribute("createsQueue", true);
        }
        boolean exists = queries.get(PolicyOperations.forPath(path).list.at()).stream()
                .anyMatch(policy ->
                        policy.vhost().equals(form.vhost()) && policy.name().equals(form.name()));
        return omit(fetchUnavailableKeys(), preset.applyTo(form, exists), model);
    }

    @PostMapping("/" + PATH_PATTERN)
    String submit(
            @PathVariable String path,
            @ModelAttribute("frame") PageFrame frame,
            HttpServletRequest request,
            Model model,
            RedirectAttributes flash) {
        Map<String, String> fields = new LinkedHashMap<>();
        request.getParameterMap().forEach((name, values) -> fields.put(name, values[0]));
        PolicyForm form = PolicyForm.of(fields);
        requireAccess(path, frame.user(), form.vhost());
        if (fields.containsKey("delete")) {
            deleter.delete(target(path, form, fields.getOrDefault("delete", "")), fields, frame, flash);
            return "redirect:/" + path;
        }
        if (fields.containsKey("restore")) {
            deleter.restore(target(path, form, fields.getOrDefault("restore", "")), fields, frame, flash);
            return "redirect:/" + path;
        }
        model.addAttribute("createsQueue", fields.containsKey(DeadLetterQueueCreator.FIELD));
        if (fields.containsKey("add")) {
            form = add(path, form, fields.getOrDefault("add", ""), model);
        } else if (fields.getOrDefault("remove", "").matches("[0-9]{1,9}")) {
            form = form.remove(Integer.parseInt(fields.getOrDefault("remove", "")));
        }
        if ("keep".equals(fields.get("do"))) {
            return save(path, form.add(PolicyKey.INHERIT + "=true"), "", frame, request, model, flash);
        }
        String action = fields.getOrDefault("do", "");
        if (!action.equals("save") && !action.equals("confirm")) {
            model.addAttribute(
                    "focus",
                    PolicyPreset.named(fields.getOrDefault("add", "")).isPresent()
                            ? form.nextFieldAfterTask()
                            : form.nextField());
            return page(new EditorState(path, form, preview(path, form, frame, model)), frame, request, model);
        }
        String confirmation = action.equals("confirm") ? fields.getOrDefault("agreed", "") : "";
        return save(path, form, confirmation, frame, request, model, flash);
    }

    @SuppressWarnings("ParameterNumber") // Spring passes request data as parameters
    private String save(
            String path,
            PolicyForm submitted,
            String confirmation,
            PageFrame frame,
            HttpServletRequest request,
            Model model,
            RedirectAttributes flash) {
        PolicyForm form = submitted.validate(!path.equals(POLICIES));
        if (form.isFaulty()) {
            return page(
                    new EditorState(path, form, PreviewPanel.note("Correct the form to see a preview.")),
                    frame,
                    request,
                    model);
        }
        PolicyPreview effects = null;
        PreviewPanel preview;
        try {
            effects = fetchPreview(path, form, model);
            preview = PreviewPanel.of(effects, form.name(), frame.cluster());
        } catch (BrokerRefusedException e) {
            preview = PreviewPanel.forRefusal(e);
            // The preview was rejected as invalid, so saving the policy would fail too.
            if (e.status() == 400) {
                return page(new EditorState(path, form.withRefusal(e), preview), frame, request, model);
            }
        }
        PolicyConfirmation required = PolicyConfirmation.of(form, effects);
        if (preview.needsConfirmation() && !required.isCoveredBy(confirmation)) {
            model.addAttribute("confirm", preview.confirmation());
            model.addAttribute("agreed", required.encode());
            model.addAttribute("isAskedAgain", !confirmation.isEmpty());
            return page(new EditorState(path, form, preview), frame, request, model);
        }
        boolean createsQueue = request.getParameter(DeadLetterQueueCreator.FIELD) != null;
        form = createsQueue ? deadLetterQueues.create(form) : form;
        if (form.isFaulty()) {
            return page(new EditorState(path, form, preview), frame, request, model);
        }
        try {
            commands.apply(PolicyOperations.forPath(path)
                    .save
                    .at(form.vhost(), form.name())
                    .withBody(form.body()));
        } catch (BrokerRefusedException e) {
            return page(new EditorState(path, form.withRefusal(e), preview), frame, request, model);
        }
        String target = createsQueue ? deadLetterQueues.describeResult(form) : "";
        String shortfalls = effects == null ? "" : String.join(" ", PreviewPanel.shortfalls(effects));
        flash.addFlashAttribute(
                "done",
                ("Policy " + Formats.qualified(form.name(), form.vhost()) + " is saved. " + target + shortfalls)
                        .strip());
        flash.addFlashAttribute("doneLink", Paths.history(kind(path), form.vhost(), form.name()));
        return "redirect:/" + path;
    }

    /** The state of the form and its preview, which are displayed next to the list. */
    private record EditorState(String path, PolicyForm form, PreviewPanel preview) {}

    private String page(EditorState editor, PageFrame frame, HttpServletRequest request, Model model) {
        boolean isOperator = !editor.path().equals(POLICIES);
        List<PolicyUsage> usage = isOperator ? List.of() : queries.get(PolicyOperations.USAGE.at());
        List<PolicyRow> rows = queries
                .get(PolicyOperations.forPath(editor.path()).list.at())
                .stream()
                .filter(policy -> frame.shows(policy.vhost()))
                .map(policy -> new PolicyRow(policy, usageOf(policy, usage), editor.path()))
                .toList();
        model.addAttribute("path", editor.path());
        model.addAttribute("isOperator", isOperator);
        model.addAttribute("pendingSync", PendingSync.of(frame.assessSafety(queueList.groups())));
        model.addAttribute("list", TableList.of(rows, COLUMNS, request));
        model.addAttribute("form", editor.form());
        model.addAttribute(
                "isEditing",
                request.getMethod().equals("POST") || !editor.form().isUntouched());
        model.addAttribute(
                "exists",
                rows.stream()
                        .anyMatch(row -> row.name().equals(editor.form().name())
                                && row.policy().vhost().equals(editor.form().vhost())));
        model.addAttribute("preview", editor.preview());
        model.addAttribute("hints", new PolicyHints(isOperator));
        model.addAttribute("mayChange", frame.user().has(isOperator ? Tag.ADMINISTRATOR : Tag.POLICYMAKER));
        return VIEW;
    }

    private PreviewPanel preview(String path, PolicyForm form, PageFrame frame, Model model) {
        if (form.isUntouched()) {
            return PreviewPanel.note("Fill in the form to see a preview.");
        }
        PolicyForm validated = form.validate(!path.equals(POLICIES));
        if (validated.isFaulty()) {
            return PreviewPanel.note(
                    "Not complete yet: " + validated.faults().get(0).sentence());
        }
        try {
            return PreviewPanel.of(fetchPreview(path, form, model), form.name(), frame.cluster());
        } catch (BrokerRefusedException e) {
            return PreviewPanel.forRefusal(e);
        }
    }

    private PolicyPreview fetchPreview(String path, PolicyForm form, Model model) {
        Map<String, Object> draft = new LinkedHashMap<>(form.body());
        draft.put("vhost", form.vhost());
        draft.put("name", form.name());
        if (Boolean.TRUE.equals(model.getAttribute("createsQueue"))) {
            draft.put(PolicyOperations.CREATES_QUEUE, true);
        }
        return queries.get(PolicyOperations.forPath(path).preview.at().withBody(draft));
    }

    private static @Nullable PolicyUsage usageOf(PolicyView policy, List<PolicyUsage> usage) {
        return usage.stream()
                .filter(candidate -> candidate.vhost().equals(policy.vhost())
                        && candidate.name().equals(policy.name()))
                .findFirst()
                .orElse(null);
    }

    private static int matchedCount(PolicyRow row) {
        PolicyUsage usage = row.usage();
        return usage == null ? 0 : usage.matched();
    }

    private static void requireAccess(String path, SignedInUser user, String vhost) {
        if (path.equals(POLICIES)) {
            NoAccessException.requirePolicyAccess(user, vhost);
        } else {
            NoAccessException.requireTag(user, Tag.ADMINISTRATOR);
        }
    }

    private static PolicyDeleter.Target target(String path, PolicyForm form, String name) {
        return new PolicyDeleter.Target(path, kind(path), form.vhost(), name);
    }

    private static String kind(String path) {
        return path.equals(POLICIES) ? "policy" : "operator policy";
    }
}
