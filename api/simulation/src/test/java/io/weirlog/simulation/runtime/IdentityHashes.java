package io.weirlog.simulation.runtime;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;

/// Gives objects without a `hashCode` of their own one that repeats in each run of a seed. Otherwise the order of a set
/// of streams or waiters would differ between runs.
///
/// The JDK's classes cannot be changed. So `new Object()` creates a [Plain], and the hash of a record leaves out
/// enums, futures, lambdas and the like. A set of bare futures, lambdas or enums still needs an order of its own.
public final class IdentityHashes {
    private static final String FIELD = "simulatedHash";

    /// Gets its `hashCode` when it is loaded, like any other class.
    public static final class Plain {}

    private IdentityHashes() {}

    public static byte[] add(byte[] bytes) {
        var model = ClassFile.of().parse(bytes);
        var affected = model.methods().stream()
                .filter(method -> method.code().stream()
                        .flatMap(CodeModel::elementStream)
                        .anyMatch(element -> createsObject(element) || hashesIdentity(element)))
                .toList();
        return addMethod(
                affected.isEmpty()
                        ? bytes
                        : ClassFile.of()
                                .transformClass(
                                        model,
                                        ClassTransform.transformingMethodBodies(
                                                affected::contains, CodeTransform.ofStateful(Rewriter::new))));
    }

    private static final class Rewriter implements CodeTransform {
        private static final ClassDesc PLAIN = ClassDesc.of(Plain.class.getName());

        private boolean awaitsConstructor;

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (createsObject(element)) {
                awaitsConstructor = true;
                code.new_(PLAIN);
            } else if (awaitsConstructor && element instanceof InvokeInstruction) {
                awaitsConstructor = false;
                code.invokespecial(PLAIN, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void);
            } else if (element instanceof InvokeDynamicInstruction site && hashesIdentity(site)) {
                var kept = site.bootstrapArgs().stream().filter(argument -> !getsIdentity(argument));
                code.invokedynamic(site.invokedynamic().asSymbol().withArgs(kept.toArray(ConstantDesc[]::new)));
            } else {
                code.with(element);
            }
        }
    }

    private static boolean createsObject(CodeElement element) {
        return element instanceof NewObjectInstruction creation
                && creation.className().matches(ConstantDescs.CD_Object);
    }

    /// A record's `hashCode` is one dynamic call, with a getter for each component among its arguments.
    private static boolean hashesIdentity(CodeElement element) {
        return element instanceof InvokeDynamicInstruction site
                && site.name().equalsString("hashCode")
                && site.bootstrapArgs().stream().anyMatch(IdentityHashes::getsIdentity);
    }

    private static boolean getsIdentity(ConstantDesc argument) {
        if (!(argument instanceof DirectMethodHandleDesc getter)) {
            return false;
        }
        var type = getter.invocationType().returnType();
        return isForeignWithoutHash(type)
                || (type.isClassOrInterface() && load(type).isEnum());
    }

    private static boolean isForeignWithoutHash(ClassDesc type) {
        if (type.isPrimitive() || type.packageName().startsWith("io.weirlog.")) {
            return false;
        }
        if (type.isArray()) {
            return true;
        }
        try {
            return load(type).getMethod("hashCode").getDeclaringClass().equals(Object.class);
        } catch (NoSuchMethodException _) {
            return true; // An interface has the method only if it declares it, as List does.
        }
    }

    private static Class<?> load(ClassDesc type) {
        try {
            var name = type.packageName() + "." + type.displayName();
            return Class.forName(name, false, IdentityHashes.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new LinkageError(type.displayName() + " cannot be loaded", e);
        }
    }

    private static byte[] addMethod(byte[] bytes) {
        var model = ClassFile.of().parse(bytes);
        if ((model.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0
                || !isForeignWithoutHash(model.superclass().orElseThrow().asSymbol())
                || model.methods().stream()
                        .anyMatch(method -> method.methodName().equalsString("hashCode"))) {
            return bytes;
        }
        var self = model.thisClass().asSymbol();
        return ClassFile.of().transformClass(model, ClassTransform.endHandler(type -> {
            type.withField(FIELD, ConstantDescs.CD_int, ClassFile.ACC_PRIVATE | ClassFile.ACC_SYNTHETIC);
            type.withMethodBody(
                    "hashCode",
                    MethodTypeDesc.of(ConstantDescs.CD_int),
                    ClassFile.ACC_PUBLIC,
                    code -> hashCode(code, self));
        }));
    }

    /// Writes `return simulatedHash = orNext(simulatedHash)`.
    private static void hashCode(CodeBuilder code, ClassDesc self) {
        var integer = ConstantDescs.CD_int;
        code.aload(0)
                .dup()
                .getfield(self, FIELD, integer)
                .invokestatic(
                        ClassDesc.of(IdentityHashes.class.getName()), "orNext", MethodTypeDesc.of(integer, integer))
                .dup_x1()
                .putfield(self, FIELD, integer)
                .ireturn();
    }

    /// Derives a new hash from the time. Drawing it would shift the run that first hashes a static object.
    public static int orNext(int hash) {
        return hash == 0 ? Long.hashCode(SimProcess.nowMicrosOrZero()) << 1 | 1 : hash;
    }
}
