package dev.rondo.server.dispatch;

import java.io.IOException;
import java.io.InputStream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/** Loads the classes of the server once more, and changes them so that they report their writes to {@link Writes}. */
final class WriteReportingLoader extends ClassLoader {
    private static final String WRITES = Type.getInternalName(Writes.class);

    WriteReportingLoader() {
        super(Writes.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("dev.rondo.server.") || name.equals(Writes.class.getName())) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            byte[] code = instrument(new ClassReader(file), name.substring(name.lastIndexOf('.') + 1));
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static byte[] instrument(ClassReader reader, String className) {
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        ClassVisitor visitor = new ClassVisitor(Opcodes.ASM9, writer) {
            @Override
            public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] thrown) {
                MethodVisitor method = super.visitMethod(access, name, type, generic, thrown);
                // A constructor must not pass its object on before it has called super().
                return name.startsWith("<") ? method : new Reporter(method, className + "." + name);
            }
        };
        reader.accept(visitor, 0);
        return writer.toByteArray();
    }

    /** Before each write, copies its target to the top of the stack and reports it. Long values take two places. */
    private static final class Reporter extends MethodVisitor {
        private final String site;

        Reporter(MethodVisitor next, String site) {
            super(Opcodes.ASM9, next);
            this.site = site;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            if (opcode == Opcodes.PUTFIELD) {
                reportField(name, Type.getType(type).getSize());
            }
            super.visitFieldInsn(opcode, owner, name, type);
        }

        /** The target is on the stack, below a value that takes this many places. */
        private void reportField(String name, int places) {
            switch (places) {
                case 0 -> emit(Opcodes.DUP);
                case 1 -> emit(Opcodes.DUP2, Opcodes.POP);
                default -> emit(Opcodes.DUP2_X1, Opcodes.POP2, Opcodes.DUP_X2);
            }
            super.visitLdcInsn(name);
            report("field", "Ljava/lang/Object;Ljava/lang/String;");
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE) {
                if (opcode == Opcodes.LASTORE || opcode == Opcodes.DASTORE) {
                    emit(Opcodes.DUP2_X2, Opcodes.POP2, Opcodes.DUP2_X2);
                } else {
                    emit(Opcodes.DUP_X2, Opcodes.POP, Opcodes.DUP2_X1);
                }
                report("element", "Ljava/lang/Object;I");
            }
            super.visitInsn(opcode);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
            if (owner.equals("java/lang/System") && name.equals("arraycopy")) {
                report("copy", "Ljava/lang/Object;ILjava/lang/Object;II");
                return;
            }
            if (owner.matches(".*/Atomic(Long|Integer)") && name.matches("(?i)set|(getAnd)?(add|..crement).*")) {
                Type[] arguments = Type.getArgumentTypes(type);
                reportField("value", arguments.length == 0 ? 0 : arguments[0].getSize());
            }
            super.visitMethodInsn(opcode, owner, name, type, isInterface);
        }

        private void emit(int... opcodes) {
            for (int opcode : opcodes) {
                super.visitInsn(opcode);
            }
        }

        private void report(String method, String parameters) {
            super.visitLdcInsn(site);
            String type = "(" + parameters + "Ljava/lang/String;)V";
            super.visitMethodInsn(Opcodes.INVOKESTATIC, WRITES, method, type, false);
        }
    }
}
