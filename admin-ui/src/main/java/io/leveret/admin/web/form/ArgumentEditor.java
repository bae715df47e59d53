package io.leveret.admin.web.form;

import io.leveret.model.definition.PolicyKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The argument editor of the forms that add a queue or exchange. It has rows with the fields {@code key1},
 * {@code value1} and {@code type1}, and buttons that add or remove a row. Deterministic.
 */
public record ArgumentEditor(List<Group> groups) {
    private static final int MAX_ROWS = 100;

    /** A titled row of buttons, each of which adds a common argument to the form. */
    public record Group(String title, List<Hint> hints) {
        public Group(String title, Hint... hints) {
            this(title, List.of(hints));
        }
    }

    /** A button that adds a row, and the help text to display below that row. */
    public record Hint(String text, DefinitionRow row, String help) {
        /** Creates a button that adds the queue argument of a key. */
        public static Hint of(String text, PolicyKey key, String value) {
            DefinitionRow row = DefinitionRow.of(key.argument(), value, DefinitionRow.Type.ofKey(key, ""));
            return new Hint(text, row, key.description());
        }

        /** Creates a button that adds an argument with a preset value, whose type is inferred. */
        public static Hint of(String text, String key, Object value, String help) {
            return new Hint(text, DefinitionRow.of(key, value), help);
        }
    }

    /** Returns the rows up to the last non-empty one, plus a blank row. Infers the types of known keys. */
    public List<DefinitionRow> rows(SubmittedForm form) {
        List<DefinitionRow> rows = new ArrayList<>();
        for (int i = 1; i <= MAX_ROWS; i++) {
            String key = form.value("key" + i).strip();
            DefinitionRow.Type type = DefinitionRow.Type.of(form.value("type" + i));
            rows.add(DefinitionRow.of(
                    key,
                    form.value("value" + i),
                    type == DefinitionRow.Type.STRING ? DefinitionRow.Type.ofArgument(key) : type));
        }
        while (rows.size() > 1
                && rows.get(rows.size() - 1).isEmpty()
                && rows.get(rows.size() - 2).isEmpty()) {
            rows.remove(rows.size() - 1);
        }
        return rows;
    }

    public List<DefinitionRow.Type> types() {
        return List.of(DefinitionRow.Type.values());
    }

    /** Returns the help text for a key, or an empty string for an unknown key. */
    public String help(String key) {
        return findHint(key).map(Hint::help).orElse("");
    }

    /** Whether the user pressed an add or remove button, rather than the form's submit button. */
    public boolean hasEditAction(SubmittedForm form) {
        return form.fields().containsKey("add") || form.fields().containsKey("remove");
    }

    /** Applies the add or remove action to the form. Adding a key that already has a row changes nothing. */
    public SubmittedForm applyEditAction(SubmittedForm form) {
        List<DefinitionRow> currentRows = rows(form);
        List<DefinitionRow> rows = new ArrayList<>();
        Map<String, String> fields = new LinkedHashMap<>(form.fields());
        fields.keySet().removeIf(name -> name.matches("(key|value|type)[0-9]+"));
        for (int i = 0; i < currentRows.size(); i++) {
            if (!currentRows.get(i).isEmpty() && !form.value("remove").equals(Integer.toString(i + 1))) {
                rows.add(currentRows.get(i));
            }
        }
        String addedKey = form.value("add");
        if (rows.stream().noneMatch(row -> row.key().equals(addedKey))) {
            findHint(addedKey).ifPresent(hint -> rows.add(hint.row()));
        }
        String focusField = "key" + (rows.size() + 1);
        for (int i = 1; i <= rows.size(); i++) {
            DefinitionRow row = rows.get(i - 1);
            fields.put("key" + i, row.key());
            fields.put("value" + i, row.value());
            fields.put("type" + i, row.type().word());
            focusField = row.key().equals(addedKey) ? "value" + i : focusField;
        }
        return new SubmittedForm(form.name(), fields, focusField, "");
    }

    /** Parses the rows into arguments. Throws {@link InvalidFormFieldException} if a row is invalid. */
    public Map<String, Object> parse(SubmittedForm form) {
        Map<String, Object> arguments = new LinkedHashMap<>();
        List<DefinitionRow> rows = rows(form);
        for (int i = 1; i <= rows.size(); i++) {
            DefinitionRow row = rows.get(i - 1);
            if (row.isEmpty()) {
                continue;
            } else if (row.key().isEmpty()) {
                throw new InvalidFormFieldException("key" + i, "Argument " + i + " has a value, but no key.");
            } else if (arguments.containsKey(row.key())) {
                throw new InvalidFormFieldException("key" + i, row.key() + " is given twice. Remove one of its rows.");
            }
            try {
                arguments.put(row.key(), row.parseValue());
            } catch (DefinitionRow.TypeMismatchException e) {
                throw new InvalidFormFieldException("value" + i, String.valueOf(e.getMessage()));
            }
        }
        return arguments;
    }

    private Optional<Hint> findHint(String key) {
        return groups.stream()
                .flatMap(group -> group.hints().stream())
                .filter(hint -> hint.row().key().equals(key))
                .findFirst();
    }
}
