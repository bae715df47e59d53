package io.leveret.admin.web.form;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments in the form that adds a queue or an exchange: rows with the fields {@code key1}, {@code value1} and
 * {@code type1}, and buttons that add or remove a row. Pure.
 */
public record ArgumentEditor(List<Group> groups) {
    private static final int ROWS_MAX = 100;

    /** A line of buttons. */
    public record Group(String title, List<Hint> hints) {
        public Group(String title, Hint... hints) {
            this(title, List.of(hints));
        }
    }

    /**
     * A button that adds a row.
     *
     * @param help stands below the row
     */
    public record Hint(String text, DefinitionRow row, String help) {
        /** Adds a row for a number that the user types. */
        public static Hint number(String text, String key, String help) {
            return new Hint(text, DefinitionRow.of(key, "", DefinitionRow.Type.NUMBER), help);
        }

        /** Adds a row with this value and its type. */
        public static Hint of(String text, String key, Object value, String help) {
            return new Hint(text, DefinitionRow.of(key, value), help);
        }
    }

    /** The rows to show: those up to the last that is filled in, and an empty one. A known key left at String gets its type. */
    public List<DefinitionRow> rows(SubmittedForm form) {
        List<DefinitionRow> rows = new ArrayList<>();
        for (int i = 1; i <= ROWS_MAX; i++) {
            String key = form.value("key" + i).strip();
            DefinitionRow.Type type = DefinitionRow.Type.of(form.value("type" + i));
            rows.add(DefinitionRow.of(
                    key,
                    form.value("value" + i),
                    type == DefinitionRow.Type.STRING ? KnownKeys.ofArgument(key) : type));
        }
        while (rows.size() > 1
                && rows.get(rows.size() - 1).isEmpty()
                && rows.get(rows.size() - 2).isEmpty()) {
            rows.remove(rows.size() - 1);
        }
        return rows;
    }

    /** The types that a row can have. */
    public List<DefinitionRow.Type> types() {
        return List.of(DefinitionRow.Type.values());
    }

    /** What a key means; empty for an unknown one. */
    public String help(String key) {
        return hint(key).map(Hint::help).orElse("");
    }

    /** Whether the user pressed a button of the editor, and not the one that sends the form. */
    public boolean isPressed(SubmittedForm form) {
        return form.fields().containsKey("add") || form.fields().containsKey("remove");
    }

    /** The form after that button. A key that has a row already keeps it. */
    public SubmittedForm pressed(SubmittedForm form) {
        List<DefinitionRow> before = rows(form);
        List<DefinitionRow> rows = new ArrayList<>();
        Map<String, String> fields = new LinkedHashMap<>(form.fields());
        fields.keySet().removeIf(name -> name.matches("(key|value|type)[0-9]+"));
        for (int i = 0; i < before.size(); i++) {
            if (!before.get(i).isEmpty() && !form.value("remove").equals(Integer.toString(i + 1))) {
                rows.add(before.get(i));
            }
        }
        String added = form.value("add");
        if (rows.stream().noneMatch(row -> row.key().equals(added))) {
            hint(added).ifPresent(hint -> rows.add(hint.row()));
        }
        String next = "key" + (rows.size() + 1);
        for (int i = 1; i <= rows.size(); i++) {
            DefinitionRow row = rows.get(i - 1);
            fields.put("key" + i, row.key());
            fields.put("value" + i, row.value());
            fields.put("type" + i, row.type().word());
            next = row.key().equals(added) ? "value" + i : next;
        }
        return new SubmittedForm(form.name(), fields, next, "");
    }

    /**
     * The arguments.
     *
     * @throws InvalidFormFieldException if a row cannot be read
     */
    public Map<String, Object> read(SubmittedForm form) {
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
                arguments.put(row.key(), row.parsed());
            } catch (DefinitionRow.ValueTypeMismatchException wrong) {
                throw new InvalidFormFieldException("value" + i, String.valueOf(wrong.getMessage()));
            }
        }
        return arguments;
    }

    private Optional<Hint> hint(String key) {
        return groups.stream()
                .flatMap(group -> group.hints().stream())
                .filter(hint -> hint.row().key().equals(key))
                .findFirst();
    }
}
