package io.leveret.node.cluster.metadata;

import java.lang.reflect.Field;
import java.lang.reflect.Method;

/** Reaches private parts of Ratis. Each use has a test, which fails when another version of Ratis lacks the part. */
final class RatisInternals {
    private RatisInternals() {}

    static Object call(Object of, String name) {
        try {
            Method method = of.getClass().getDeclaredMethod(name);
            method.setAccessible(true);
            return method.invoke(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has no method " + name, e);
        }
    }

    static Object value(Object of, String name) {
        try {
            Field field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(of);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has no field " + name, e);
        }
    }
}
