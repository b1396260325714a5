// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import static org.objectweb.asm.Opcodes.ACC_PRIVATE;
import static org.objectweb.asm.Opcodes.ACC_STATIC;
import static org.objectweb.asm.Opcodes.ACC_SYNCHRONIZED;
import static org.objectweb.asm.Opcodes.ACC_VOLATILE;
import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ASM9;
import static org.objectweb.asm.Opcodes.DUP;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKESPECIAL;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.IRETURN;
import static org.objectweb.asm.Opcodes.MONITORENTER;
import static org.objectweb.asm.Opcodes.MONITOREXIT;
import static org.objectweb.asm.Opcodes.PUTFIELD;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.FieldVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Type;

/** Inserts a call of {@link Trace#at} at each step of one class. */
final class StepInserter extends ClassVisitor {
    /** Calls that use a lock, that hand work or a value to another thread, or that write a file. */
    private static final Pattern STEP = Pattern.compile(String.join(
            "|",
            "java/util/concurrent/locks/.*\\.(lock|tryLock|unlock|signal\\w*|await\\w*|unpark)",
            "java/util/concurrent/\\w+\\.(execute|submit|offer|complete|completeExceptionally|join|\\w+Async)",
            "java/util/concurrent/\\w+Queue\\.put",
            "java/util/concurrent/atomic/.*\\.(set|compareAndSet|getAnd\\w+|\\w+AndGet)",
            ".*\\.(start|interrupt|notify|notifyAll)",
            "java/nio/file/Files\\.(move|write\\w*|delete\\w*|create\\w+|newOutputStream)",
            "java/nio/channels/FileChannel\\.(open|write|force|truncate)",
            "java/io/\\w*(OutputStream|Writer)\\.(write|flush|close)"));

    private final Set<String> volatileFields = new HashSet<>();
    private String type = "";

    StepInserter(ClassVisitor next) {
        super(ASM9, next);
    }

    @Override
    public void visit(int version, int access, String name, String signature, String parent, String[] interfaces) {
        type = name;
        super.visit(version, access, name, signature, parent, interfaces);
    }

    @Override
    public FieldVisitor visitField(int access, String name, String descriptor, String signature, Object value) {
        if ((access & ACC_VOLATILE) != 0) {
            volatileFields.add(name);
        }
        return super.visitField(access, name, descriptor, signature, value);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        String method = type.substring(type.lastIndexOf('/') + 1) + "." + name;
        if ((access & ACC_SYNCHRONIZED) == 0 || (access & ACC_STATIC) != 0) {
            return new Body(method, super.visitMethod(access, name, descriptor, signature, exceptions));
        }
        // The JVM takes the monitor of a method before its first instruction, so another method has to surround it.
        String inner = name + "$synchronized";
        new Body(method, super.visitMethod(access & ~ACC_SYNCHRONIZED, name, descriptor, signature, exceptions))
                .surround(inner, descriptor);
        return new Body(
                method, super.visitMethod(ACC_PRIVATE | ACC_SYNCHRONIZED, inner, descriptor, signature, exceptions));
    }

    private final class Body extends MethodVisitor {
        private final String method;
        private int line;

        Body(String method, MethodVisitor next) {
            super(ASM9, next);
            this.method = method;
        }

        void surround(String inner, String descriptor) {
            visitCode();
            visitVarInsn(ALOAD, 0);
            stepAtMonitor("enters");
            visitVarInsn(ALOAD, 0);
            int slot = 1;
            for (Type argument : Type.getArgumentTypes(descriptor)) {
                visitVarInsn(argument.getOpcode(ILOAD), slot);
                slot += argument.getSize();
            }
            visitMethodInsn(INVOKESPECIAL, type, inner, descriptor, false);
            visitVarInsn(ALOAD, 0);
            stepAtMonitor("has left");
            visitInsn(Type.getReturnType(descriptor).getOpcode(IRETURN));
            visitMaxs(0, 0);
            visitEnd();
        }

        @Override
        public void visitLineNumber(int number, Label start) {
            line = number;
            super.visitLineNumber(number, start);
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == MONITORENTER || opcode == MONITOREXIT) {
                super.visitInsn(DUP);
            }
            if (opcode == MONITORENTER) {
                stepAtMonitor("enters");
            }
            super.visitInsn(opcode);
            if (opcode == MONITOREXIT) {
                stepAtMonitor("has left");
            }
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (opcode == PUTFIELD && owner.equals(type) && volatileFields.contains(name) && !method.endsWith(">")) {
                step("sets " + name);
            }
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (STEP.matcher(owner + "." + name).matches()) {
                step("calls " + name);
            }
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }

        private void step(String action) {
            callTrace(action, "(Ljava/lang/String;)V");
        }

        /** Takes the monitor from the stack. */
        private void stepAtMonitor(String action) {
            callTrace(action, "(Ljava/lang/Object;Ljava/lang/String;)V");
        }

        private void callTrace(String action, String descriptor) {
            super.visitLdcInsn(method + ":" + line + " " + action);
            super.visitMethodInsn(INVOKESTATIC, Type.getInternalName(Trace.class), "at", descriptor, false);
        }
    }
}
