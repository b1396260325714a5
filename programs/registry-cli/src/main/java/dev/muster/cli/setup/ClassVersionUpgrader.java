// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

/**
 * Copies a jar for {@code muster archive}, converting its Java 5 class files to the Java 8 format without changing their code. The old
 * format has no stack maps, and the JVM archives neither such classes nor the classes that depend on them. Loading picocli's classes
 * without the archive would take a third of the time of a command.
 */
final class ClassVersionUpgrader extends ClassVisitor {
    private static final int MAJOR_VERSION_OFFSET = 6;

    private ClassVersionUpgrader(ClassWriter next) {
        super(Opcodes.ASM9, next);
    }

    /** Writes the copy. The classes of the jar have to be on the class path, because stack maps name their superclasses. */
    static void copy(Path jar, Path copy) throws IOException {
        try (ZipFile in = new ZipFile(jar.toFile());
                ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(copy))) {
            for (ZipEntry entry : Collections.list(in.entries())) {
                byte[] content = in.getInputStream(entry).readAllBytes();
                out.putNextEntry(new ZipEntry(entry.getName()));
                out.write(entry.getName().endsWith(".class") ? upgrade(content) : content);
            }
        }
    }

    private static byte[] upgrade(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        if (reader.readUnsignedShort(MAJOR_VERSION_OFFSET) >= Opcodes.V1_6) {
            return classFile;
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
        reader.accept(new ClassVersionUpgrader(writer), 0);
        return writer.toByteArray();
    }

    @Override
    public void visit(
            int version,
            int access,
            String name,
            @Nullable String signature,
            @Nullable String superName,
            String[] interfaces) {
        super.visit(Opcodes.V1_8, access, name, signature, superName, interfaces);
    }
}
