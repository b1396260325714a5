// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;

/** Loads Muster, Ratis and these tests a second time, and adds steps to the classes that replicate the log. */
final class StepLoader extends ClassLoader {
    private static final Pattern RELOADED =
            Pattern.compile("dev\\.muster\\.(?!support\\.).*|org\\.apache\\.ratis\\.(?!thirdparty\\.).*");

    /** Without the metrics, and without the transport, whose locks each belong to one connection. */
    private static final Pattern TRACED = Pattern.compile(
            "(?!.*([Mm]etric|\\.transport\\.))(dev\\.muster\\.(server\\.(raft|replica|storage)|files)|org\\.apache\\.ratis)\\..*");

    StepLoader() {
        super(StepLoader.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!RELOADED.matcher(name).matches()) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        URL file = getResource(name.replace('.', '/') + ".class");
        if (file == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = file.openStream()) {
            boolean isTraced = TRACED.matcher(name).matches() && !file.getPath().contains("/test-classes/");
            byte[] code = isTraced ? withSteps(in) : in.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] withSteps(InputStream code) throws IOException {
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        new ClassReader(code).accept(new StepInserter(writer), 0);
        return writer.toByteArray();
    }
}
