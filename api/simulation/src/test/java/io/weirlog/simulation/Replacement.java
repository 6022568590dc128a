package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Where `target` makes an object of the class `made`, it makes one of `subclass` instead, whose constructor takes
/// one more argument: the bug in force, or null. The subclass knows what to do wrong for each.
record Replacement(String target, String made, String subclass) {
    /// `target` with the replacement.
    byte[] apply(byte[] bytes) {
        var found = new AtomicBoolean();
        var changed = Patch.transformed(
                bytes, ClassTransform.transformingMethodBodies((code, element) -> replace(found, code, element)));
        if (!found.get()) {
            throw new IllegalStateException("there is nothing to change for " + this);
        }
        return changed;
    }

    private void replace(AtomicBoolean found, CodeBuilder code, CodeElement element) {
        var constructor = constructor(element);
        if (element instanceof NewObjectInstruction creation
                && creation.className().asSymbol().equals(ClassDesc.of(made))) {
            found.set(true);
            code.new_(ClassDesc.of(subclass));
        } else if (constructor != null) {
            var bug = ClassDesc.of(Bug.class.getName());
            code.invokestatic(ClassDesc.of(BugInForce.class.getName()), "bug", MethodTypeDesc.of(bug))
                    .invokespecial(
                            ClassDesc.of(subclass),
                            ConstantDescs.INIT_NAME,
                            constructor.insertParameterTypes(constructor.parameterCount(), bug));
        } else {
            code.with(element);
        }
    }

    private @Nullable MethodTypeDesc constructor(CodeElement element) {
        return element instanceof InvokeInstruction call
                        && call.name().equalsString(ConstantDescs.INIT_NAME)
                        && call.owner().asSymbol().equals(ClassDesc.of(made))
                ? call.typeSymbol()
                : null;
    }
}
