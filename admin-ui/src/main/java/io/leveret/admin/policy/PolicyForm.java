package io.leveret.admin.policy;

import io.leveret.admin.cluster.BrokerRefusedException;
import io.leveret.admin.web.form.DefinitionRow;
import io.leveret.admin.web.text.ErrorMessages;
import io.leveret.model.definition.IneffectiveSettings;
import io.leveret.model.definition.PolicyKey;
import io.leveret.model.definition.PolicyValidation;
import io.leveret.model.view.PolicyView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The values and validation errors of the "Add / update a policy" form. A row's type is derived from its key, because
 * policies allow only known keys. Immutable: each action returns a new form.
 *
 * @param priority empty if {@link PriorityChooser} is to choose it
 */
public record PolicyForm(
        String vhost,
        String name,
        String pattern,
        String applyTo,
        String priority,
        List<DefinitionRow> rows,
        List<FieldError> faults) {

    /** An error message for a field. {@code field} is the id of the field's HTML element. */
    public record FieldError(String field, String sentence) {}

    static final String NAME_FIELD = "e-name";
    static final String PATTERN_FIELD = "e-pat";
    static final String PRIORITY_FIELD = "e-prio";
    static final String FIRST_VALUE_FIELD = "e-v1";
    static final String DEFAULT_PRIORITY = "0";

    private static final int MAX_ROWS = 100;

    public PolicyForm {
        String haMode = rows.stream()
                .filter(row -> row.key().equals(PolicyKey.HA_MODE.key()))
                .map(DefinitionRow::value)
                .findFirst()
                .orElse("");
        rows = rows.stream()
                .map(row -> new DefinitionRow(
                        row.key(), row.value(), DefinitionRow.Type.ofKey(PolicyKey.of(row.key()), haMode), row.error()))
                .toList();
        faults = List.copyOf(faults);
    }

    /** Creates an empty form with three blank rows, which is enough for a typical mirroring policy. */
    static PolicyForm empty(String vhost, String applyTo) {
        return new PolicyForm(
                vhost, "", "", applyTo, DEFAULT_PRIORITY, List.of(blankRow(), blankRow(), blankRow()), List.of());
    }

    static String exactPattern(String name) {
        return "^" + escape(name) + "$";
    }

    private static String escape(String name) {
        return name.replaceAll("[\\p{Punct}&&[^-_]]", "\\\\$0");
    }

    static PolicyForm of(PolicyView policy) {
        List<DefinitionRow> rows = new ArrayList<>();
        policy.definition().forEach((key, value) -> rows.add(DefinitionRow.of(key, value)));
        rows.add(blankRow());
        return new PolicyForm(
                policy.vhost(),
                policy.name(),
                policy.pattern(),
                policy.applyTo(),
                Integer.toString(policy.priority()),
                rows,
                List.of());
    }

    /** Parses a submitted form, whose rows are in the fields {@code key1}, {@code value1}, {@code key2} and so on. */
    static PolicyForm of(Map<String, String> fields) {
        List<DefinitionRow> rows = new ArrayList<>();
        for (int i = 1; i <= MAX_ROWS; i++) {
            String key = fields.get("key" + i);
            if (key == null) {
                break;
            }
            DefinitionRow row = DefinitionRow.of(key.strip(), fields.getOrDefault("value" + i, ""));
            if (!row.isEmpty()) {
                rows.add(row);
            }
        }
        rows.add(blankRow());
        return new PolicyForm(
                fields.getOrDefault("in", "/"),
                fields.getOrDefault("name", ""),
                fields.getOrDefault("pattern", ""),
                fields.getOrDefault("apply-to", "queues"),
                fields.getOrDefault("priority", DEFAULT_PRIORITY).strip(),
                rows,
                List.of());
    }

    /**
     * Adds keys, given as {@code "key=value; key=value"}. A preset that includes {@code ha-mode} also removes
     * {@code ha-params} and {@code ha-sync-mode}, so that two presets are never mixed.
     */
    PolicyForm add(String pairs) {
        Map<String, String> added = new LinkedHashMap<>();
        for (String pair : pairs.split(";", -1)) {
            int separator = pair.indexOf('=');
            if (separator > 0) {
                added.put(
                        pair.substring(0, separator).strip(),
                        pair.substring(separator + 1).strip());
            }
        }
        boolean isMirroringPreset = added.size() > 1 && added.containsKey(PolicyKey.HA_MODE.key());
        List<DefinitionRow> result = new ArrayList<>();
        for (DefinitionRow row : rows) {
            boolean isReplaced = added.containsKey(row.key())
                    || (isMirroringPreset
                            && (row.key().equals(PolicyKey.HA_PARAMS.key())
                                    || row.key().equals(PolicyKey.HA_SYNC_MODE.key())));
            if (!row.isEmpty() && !isReplaced) {
                result.add(row);
            }
        }
        added.forEach((key, value) -> result.add(DefinitionRow.of(key, value)));
        result.add(blankRow());
        return withRows(result);
    }

    /** Returns a copy in which the given keys have the other form's values, where it has any. */
    PolicyForm withValuesOf(PolicyForm other, List<PolicyKey> keys) {
        Map<String, DefinitionRow> kept = new LinkedHashMap<>();
        for (PolicyKey key : keys) {
            other.value(key).ifPresent(value -> kept.put(key.key(), DefinitionRow.of(key.key(), value)));
        }
        return withRows(
                rows.stream().map(row -> kept.getOrDefault(row.key(), row)).toList());
    }

    PolicyForm without(List<PolicyKey> keys) {
        List<String> names = keys.stream().map(PolicyKey::key).toList();
        return withRows(rows.stream().filter(row -> !names.contains(row.key())).toList());
    }

    /** Returns a copy whose pattern no longer matches these names. */
    PolicyForm excluding(Collection<String> names) {
        String lookahead = names.stream().map(PolicyForm::escape).collect(Collectors.joining("|", "^(?!(?:", ")$)"));
        boolean isAnchored = pattern.startsWith("^") && !pattern.contains("|");
        String rest = isAnchored ? pattern.substring(1) : pattern.equals(".*") ? "" : ".*?(?:" + pattern + ")";
        return new PolicyForm(vhost, name, lookahead + rest, applyTo, priority, rows, faults);
    }

    PolicyForm withPriority(String newPriority) {
        return new PolicyForm(vhost, name, pattern, applyTo, newPriority, rows, faults);
    }

    PolicyForm withApplyTo(String newApplyTo) {
        return new PolicyForm(vhost, name, pattern, newApplyTo, priority, rows, faults);
    }

    Optional<String> value(PolicyKey key) {
        return rows.stream()
                .filter(row -> row.key().equals(key.key()))
                .map(DefinitionRow::value)
                .findFirst();
    }

    public boolean has(PolicyKey key) {
        return value(key).isPresent();
    }

    boolean hasKeys() {
        return !rows.stream().allMatch(DefinitionRow::isEmpty);
    }

    /** Returns a warning for each key that makes classic queues skip the policy. */
    public List<String> warnings() {
        return IneffectiveSettings.checkClassicQueues(
                applyTo, rows.stream().map(DefinitionRow::key).toList());
    }

    /** Removes the row with the given 1-based number. */
    PolicyForm remove(int number) {
        List<DefinitionRow> remaining = new ArrayList<>(rows);
        if (number >= 1 && number <= remaining.size()) {
            remaining.remove(number - 1);
        }
        if (remaining.isEmpty() || !remaining.get(remaining.size() - 1).isEmpty()) {
            remaining.add(blankRow());
        }
        return withRows(remaining);
    }

    /** Returns a copy with all validation errors. The rules are the same as for the API and the CLI. */
    PolicyForm validate(boolean isOperator) {
        List<FieldError> errors = new ArrayList<>();
        if (name.isBlank()) {
            errors.add(new FieldError(NAME_FIELD, "Name: a policy needs a name."));
        }
        PolicyValidation.checkPolicyPattern(pattern)
                .ifPresent(error -> errors.add(new FieldError(PATTERN_FIELD, ErrorMessages.inWords(error))));
        if (!priority.isEmpty()
                && !(priority.matches("-?[0-9]{1,10}") && Math.abs(Long.parseLong(priority)) <= Integer.MAX_VALUE)) {
            errors.add(new FieldError(PRIORITY_FIELD, "Priority: must be a whole number."));
        }
        List<DefinitionRow> validated = new ArrayList<>();
        Map<String, Object> definition = new LinkedHashMap<>();
        for (DefinitionRow row : rows) {
            validated.add(row.isEmpty() ? row : validateRow(row, definition, errors, validated.size() + 1));
        }
        if (errors.stream().noneMatch(error -> error.field().startsWith("e-v"))) {
            Optional<String> error = isOperator
                    ? PolicyValidation.checkOperatorDefinition(definition)
                    : PolicyValidation.checkDefinition(definition);
            error.ifPresent(message -> addDefinitionError(message, validated, errors));
        }
        return new PolicyForm(vhost, name, pattern, applyTo, priority, validated, errors);
    }

    /** Returns a copy with an additional error that the cluster reported. */
    PolicyForm withRefusal(BrokerRefusedException refusal) {
        return withError(ErrorMessages.inWords(refusal.error().reason()));
    }

    PolicyForm withError(String message) {
        List<FieldError> errors = new ArrayList<>(faults);
        errors.add(new FieldError(FIRST_VALUE_FIELD, message));
        return new PolicyForm(vhost, name, pattern, applyTo, priority, rows, errors);
    }

    public boolean isFaulty() {
        return !faults.isEmpty();
    }

    /** Returns the error message for a field, or null. */
    public @Nullable String fault(String field) {
        return faults.stream()
                .filter(error -> error.field().equals(field))
                .map(FieldError::sentence)
                .findFirst()
                .orElse(null);
    }

    /** Returns the id of the element to focus: the first empty field, or else the save button. */
    String nextField() {
        for (int i = 0; i < rows.size(); i++) {
            if (!rows.get(i).isEmpty() && rows.get(i).value().isEmpty()) {
                return "e-v" + (i + 1);
            }
        }
        if (name.isEmpty()) {
            return NAME_FIELD;
        }
        return pattern.isEmpty() ? PATTERN_FIELD : rows.get(0).isEmpty() ? "e-k1" : "e-save";
    }

    /** Like {@link #nextField}, but does not skip the prompt of a task, which could then be scrolled out of view. */
    String nextFieldAfterTask() {
        String next = nextField();
        for (int i = rows.size() - 1; i >= 0 && next.equals("e-save"); i--) {
            if (!PolicyHints.promptFor(PolicyKey.of(rows.get(i).key())).isEmpty()) {
                next = "e-v" + (i + 1);
            }
        }
        return next;
    }

    public boolean isUntouched() {
        return name.isEmpty() && pattern.isEmpty() && !hasKeys();
    }

    /** Returns the policy of a valid form. An open priority counts as 0. */
    PolicyView toPolicy() {
        Map<String, Object> definition = new LinkedHashMap<>();
        for (DefinitionRow row : rows) {
            if (!row.isEmpty()) {
                try {
                    definition.put(row.key(), row.parseValue());
                } catch (DefinitionRow.TypeMismatchException e) {
                    throw new IllegalStateException("a form with errors has no body", e);
                }
            }
        }
        int number = priority.isEmpty() ? 0 : Integer.parseInt(priority);
        return new PolicyView(vhost, name, pattern, applyTo, definition, number, null);
    }

    /** Returns the body of the control API request. The form must be valid. */
    Map<String, Object> body() {
        PolicyView policy = toPolicy();
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("pattern", pattern);
        body.put("apply-to", applyTo);
        body.put("priority", policy.priority());
        body.put("definition", policy.definition());
        return body;
    }

    private static DefinitionRow validateRow(
            DefinitionRow row, Map<String, Object> definition, List<FieldError> errors, int number) {
        String message = null;
        if (row.key().isBlank()) {
            message = "Row " + number + ": a value without a key.";
        } else if (definition.containsKey(row.key())) {
            message = row.key() + ": given twice.";
        } else {
            try {
                definition.put(row.key(), row.parseValue());
            } catch (DefinitionRow.TypeMismatchException e) {
                message = e.getMessage();
            }
        }
        if (message == null) {
            return row;
        }
        errors.add(new FieldError("e-v" + number, message));
        return row.withError(message);
    }

    /** Attaches a validation error to the row whose key or value the message mentions. */
    private static void addDefinitionError(String message, List<DefinitionRow> rows, List<FieldError> errors) {
        int matchingRow = 0;
        for (int i = 0; i < rows.size() && matchingRow == 0; i++) {
            DefinitionRow row = rows.get(i);
            matchingRow = !row.isEmpty() && message.contains(row.key()) ? i + 1 : matchingRow;
        }
        for (int i = 0; i < rows.size() && matchingRow == 0; i++) {
            DefinitionRow row = rows.get(i);
            matchingRow = !row.isEmpty() && message.contains(row.value()) ? i + 1 : matchingRow;
        }
        int number = Math.max(matchingRow, 1);
        String text = ErrorMessages.inWords(message);
        rows.set(number - 1, rows.get(number - 1).withError(text));
        errors.add(new FieldError("e-v" + number, text));
    }

    private PolicyForm withRows(List<DefinitionRow> newRows) {
        return new PolicyForm(vhost, name, pattern, applyTo, priority, newRows, List.of());
    }

    private static DefinitionRow blankRow() {
        return DefinitionRow.of("", "", DefinitionRow.Type.STRING);
    }
}
