// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.AnnotationVisitor;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.RecordComponentVisitor;
import org.objectweb.asm.Type;

/** Reads from a class file what {@link Shapes} compares. The class is not loaded, so its supertypes may be missing. */
final class TypeShape extends ClassVisitor {
    private final List<String> supertypes = new ArrayList<>();
    private final List<String> components = new ArrayList<>();
    private final List<String> constants = new ArrayList<>();
    private final Set<String> subtypes = new TreeSet<>();
    private final Set<String> abstractMethods = new TreeSet<>();
    private final Set<String> implementedMethods = new TreeSet<>();
    private String name = "";
    private String enclosing = "";
    private int flags;

    private TypeShape() {
        super(Opcodes.ASM9);
    }

    static TypeShape read(byte[] classFile) {
        TypeShape shape = new TypeShape();
        new ClassReader(classFile).accept(shape, ClassReader.SKIP_CODE);
        return shape;
    }

    /** Whether other packages can name the type. {@code module} has the types of its module by name. */
    boolean isVisible(Map<String, TypeShape> module) {
        TypeShape outer = module.get(enclosing);
        return has(flags, Opcodes.ACC_PUBLIC) && (outer == null || outer.isVisible(module));
    }

    /** Returns one line for each list that must not grow. An ordinary class has none. */
    List<String> lines(Map<String, TypeShape> module) {
        if (has(flags, Opcodes.ACC_RECORD)) {
            return List.of(line("record", components));
        }
        if (has(flags, Opcodes.ACC_ENUM)) {
            return List.of(line("enum", constants));
        }
        List<String> lines = new ArrayList<>();
        if (!subtypes.isEmpty()) {
            lines.add(line("sealed", subtypes));
        }
        if (has(flags, Opcodes.ACC_ABSTRACT)) {
            lines.add(line(subtypes.isEmpty() ? "abstract" : "sealed abstract", toImplement(module)));
        }
        return List.copyOf(lines);
    }

    /** Returns the abstract methods, including inherited ones. A supertype of another module stands for its methods. */
    private Set<String> toImplement(Map<String, TypeShape> module) {
        Set<String> methods = new TreeSet<>(abstractMethods);
        for (String supertype : supertypes) {
            TypeShape known = module.get(supertype);
            methods.addAll(known == null ? Set.of("those of " + supertype) : known.toImplement(module));
        }
        methods.removeAll(implementedMethods);
        return methods;
    }

    private String line(String kind, Collection<String> members) {
        return (kind + " " + name + ": " + String.join("; ", members)).strip();
    }

    @Override
    public void visit(int version, int access, String type, String signature, String parent, String[] interfaces) {
        name = className(type);
        flags = access;
        Stream.concat(Stream.ofNullable(parent), Arrays.stream(interfaces))
                .map(TypeShape::className)
                .filter(supertype -> !supertype.equals(Object.class.getName()))
                .forEach(supertypes::add);
    }

    @Override
    public void visitInnerClass(String type, @Nullable String outer, String simpleName, int access) {
        if (outer != null && className(type).equals(name)) {
            enclosing = className(outer);
        }
    }

    @Override
    public void visitPermittedSubclass(String subtype) {
        subtypes.add(className(subtype));
    }

    @Override
    public @Nullable RecordComponentVisitor visitRecordComponent(String component, String type, String signature) {
        components.add(Type.getType(type).getClassName() + " " + component);
        return null;
    }

    @Override
    public @Nullable FieldVisitor visitField(int access, String field, String type, String signature, Object value) {
        if (has(access, Opcodes.ACC_ENUM)) {
            constants.add(field);
        }
        return null;
    }

    @Override
    public MethodVisitor visitMethod(int access, String method, String type, String signature, String[] exceptions) {
        String declaration = Arrays.stream(Type.getArgumentTypes(type))
                .map(Type::getClassName)
                .collect(Collectors.joining(
                        ", ", method + "(", "): " + Type.getReturnType(type).getClassName()));
        (has(access, Opcodes.ACC_ABSTRACT) ? abstractMethods : implementedMethods).add(declaration);
        return new MethodVisitor(Opcodes.ASM9) {
            @Override
            public @Nullable AnnotationVisitor visitAnnotationDefault() {
                implementedMethods.add(declaration);
                return null;
            }
        };
    }

    private static boolean has(int access, int flag) {
        return (access & flag) != 0;
    }

    private static String className(String internalName) {
        return internalName.replace('/', '.');
    }
}
