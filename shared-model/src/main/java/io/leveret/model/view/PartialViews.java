package io.leveret.model.view;

import java.lang.reflect.RecordComponent;
import java.util.HashMap;
import java.util.Map;

/** Creates views in which most optional fields are absent. Thread-safe. */
public final class PartialViews {
    private PartialViews() {}

    /**
     * Copies the components of a public record to the view's components of the same names, and leaves the others null.
     *
     * @throws IllegalArgumentException if the view lacks one of the components, or declares it with another type
     */
    public static <V extends Record> V widen(Record source, Class<V> view) {
        try {
            Map<String, Object> values = new HashMap<>();
            for (RecordComponent component : source.getClass().getRecordComponents()) {
                values.put(component.getName(), component.getAccessor().invoke(source));
            }
            RecordComponent[] components = view.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            Object[] arguments = new Object[components.length];
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                arguments[i] = values.remove(components[i].getName());
            }
            if (!values.isEmpty()) {
                throw new IllegalArgumentException(view.getSimpleName() + " has no components " + values.keySet());
            }
            return view.getConstructor(types).newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot create " + view.getSimpleName(), e);
        }
    }
}
