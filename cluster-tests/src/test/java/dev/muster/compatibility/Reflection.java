// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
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

    /** Returns a class that has another name in the jars of earlier releases. */
    static Class<?> movedType(String name, String formerName) {
        try {
            return Class.forName(name);
        } catch (ClassNotFoundException earlierRelease) {
            return type(formerName);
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

    /** Calls a method without parameters. */
    static Object call(Object owner, String name) {
        try {
            Method method = owner.getClass().getDeclaredMethod(name);
            method.setAccessible(true);
            return method.invoke(owner);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
