// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.MusterClient;
import dev.muster.server.testing.MusterTestServer;
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the public types of the Java client and {@link MusterTestServer}, with their supertypes and their public and
 * protected members. Signatures are erased. A type also lists the members that it inherits, so that a member may move
 * to a supertype. The components of a record appear as its accessors and its constructor, enum constants appear as
 * fields.
 */
final class PublicApi {
    private static final String MUSTER = "dev.muster.";
    private static final Set<String> METHODS_OF_OBJECT = Set.of("equals", "hashCode", "toString");

    private PublicApi() {}

    static Set<String> names() {
        Set<String> names = new TreeSet<>();
        Stream.concat(
                        ClassFiles.classes(MusterClient.class, "dev.muster.client.").stream()
                                .filter(type -> contains(type.getName())),
                        Stream.of(MusterTestServer.class))
                .filter(PublicApi::isVisible)
                .forEach(type -> add(names, type));
        return names;
    }

    /** Whether a class of the client is in a public package. */
    static boolean contains(String type) {
        return type.startsWith("dev.muster.client.") && !type.startsWith("dev.muster.client.internal.");
    }

    private static void add(Set<String> names, Class<?> type) {
        names.add(type.getTypeName());
        Arrays.stream(type.getDeclaredConstructors())
                .filter(PublicApi::isVisible)
                .forEach(constructor -> names.add(type.getTypeName() + parameters(constructor)));
        for (Class<?> declaring : withSupertypes(type)) {
            if (declaring != type) {
                names.add(type.getTypeName() + " extends " + declaring.getTypeName());
            }
            if (declaring.getName().startsWith(MUSTER)) {
                addMembers(names, type, declaring);
            }
        }
    }

    private static void addMembers(Set<String> names, Class<?> type, Class<?> declaring) {
        // Static methods of an interface are not inherited.
        boolean withStatic = type == declaring || !declaring.isInterface();
        Arrays.stream(declaring.getDeclaredMethods())
                .filter(PublicApi::isVisible)
                .filter(method -> withStatic || !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !METHODS_OF_OBJECT.contains(method.getName()))
                .forEach(method -> names.add(member(type, method) + parameters(method) + ": "
                        + method.getReturnType().getTypeName()));
        Arrays.stream(declaring.getDeclaredFields())
                .filter(PublicApi::isVisible)
                .forEach(field ->
                        names.add(member(type, field) + ": " + field.getType().getTypeName()));
    }

    private static String member(Class<?> type, Member member) {
        String modifier = Modifier.isStatic(member.getModifiers()) ? " static " : " ";
        return type.getTypeName() + modifier + member.getName();
    }

    private static String parameters(Executable executable) {
        return Arrays.stream(executable.getParameterTypes())
                .map(Class::getTypeName)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static Set<Class<?>> withSupertypes(Class<?> type) {
        Set<Class<?>> all = new LinkedHashSet<>(Set.of(type));
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                .filter(supertype -> supertype != Object.class)
                .forEach(supertype -> all.addAll(withSupertypes(supertype)));
        return all;
    }

    private static boolean isVisible(Class<?> type) {
        Class<?> enclosing = type.getEnclosingClass();
        return isVisible(type.getModifiers()) && (enclosing == null || isVisible(enclosing));
    }

    private static boolean isVisible(Member member) {
        return isVisible(member.getModifiers());
    }

    private static boolean isVisible(int modifiers) {
        return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
    }
}
