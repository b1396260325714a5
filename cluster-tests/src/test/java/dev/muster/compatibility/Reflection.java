// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads values that users see but that are private to their module, such as the header of a table. Stateless. */
final class Reflection {
    private Reflection() {}

    static Class<?> type(String name) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the value of a field; {@code owner} is null for a static field. */
    static Object value(Field field, @Nullable Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the value of a static field. */
    static Object constant(String type, String name) {
        try {
            return value(type(type).getDeclaredField(name), null);
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Calls the method with this name and number of parameters. */
    static Object call(Object owner, String name, Object... arguments) {
        return invoke(owner.getClass(), owner, name, arguments);
    }

    /** Calls the static method with this name and number of parameters. */
    static Object callStatic(String type, String name, Object... arguments) {
        return invoke(type(type), null, name, arguments);
    }

    /** Returns a line with the name and the value of each component of a record. */
    static List<String> components(String prefix, Record record) {
        return Arrays.stream(record.getClass().getRecordComponents())
                .map(component -> prefix + component.getName() + "=" + call(record, component.getName()))
                .toList();
    }

    private static Object invoke(Class<?> type, @Nullable Object owner, String name, Object[] arguments) {
        Method method = Arrays.stream(type.getDeclaredMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(type + " has no method " + name));
        try {
            method.setAccessible(true);
            return method.invoke(owner, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
