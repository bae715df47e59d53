package io.leveret.node.cluster.raft;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.stream.Stream;

/** Reaches private parts of Ratis. Each use has a test, which fails when another version of Ratis lacks the part. */
final class RatisInternals {
    private RatisInternals() {}

    /** Calls the method with this name and number of arguments. */
    static Object call(Object of, String name, Object... arguments) {
        try {
            Method method = arguments.length == 0
                    ? of.getClass().getDeclaredMethod(name)
                    : Stream.of(of.getClass().getDeclaredMethods())
                            .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                            .findFirst()
                            .orElseThrow(NoSuchMethodException::new);
            method.setAccessible(true);
            return method.invoke(of, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("the method " + name + " of Ratis failed", e);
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

    static void set(Object of, String name, Object value) {
        try {
            Field field = of.getClass().getDeclaredField(name);
            field.setAccessible(true);
            field.set(of, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Ratis has no field " + name, e);
        }
    }
}
