package io.weirlog.simulation.runtime;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.reflect.AccessFlag;

/// Removes `synchronized` from the server's methods. A [Fiber] that waits takes all monitors of the real thread along,
/// also those of a broker that is closing further up the stack. The next use of such a monitor would block for ever.
///
/// The log engine keeps its monitors, because parallel runs share some of its objects.
public final class Monitors {
    private Monitors() {}

    public static byte[] remove(String className, byte[] bytes) {
        if (!className.startsWith("io.weirlog.server.")) {
            return bytes;
        }
        var model = ClassFile.of().parse(bytes);
        if (model.methods().stream().noneMatch(method -> method.flags().has(AccessFlag.SYNCHRONIZED))) {
            return bytes;
        }
        return ClassFile.of().transformClass(model, ClassTransform.transformingMethods((method, element) -> {
            if (element instanceof AccessFlags flags) {
                method.withFlags(flags.flagsMask() & ~ClassFile.ACC_SYNCHRONIZED);
            } else {
                method.with(element);
            }
        }));
    }
}
