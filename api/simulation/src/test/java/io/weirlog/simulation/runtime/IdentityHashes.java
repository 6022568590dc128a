package io.weirlog.simulation.runtime;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/// Gives objects without a `hashCode` of their own one that repeats in each run of a seed. Otherwise the order of a set
/// of streams or waiters would differ between runs.
public final class IdentityHashes {
    private static final String FIELD = "simulatedHash";

    private IdentityHashes() {}

    public static byte[] add(byte[] bytes) {
        var model = ClassFile.of().parse(bytes);
        if ((model.flags().flagsMask() & ClassFile.ACC_INTERFACE) != 0
                || !model.superclass().orElseThrow().asSymbol().equals(ConstantDescs.CD_Object)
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
