package io.weirlog.simulation;

import io.weirlog.replication.core.Bug;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A change of one method of the product that puts a bug back, for the bug bank: so the product needs no switches.
/// It takes effect in threads where [BugInForce] is that bug.
///
/// A patch that finds nothing to change fails: the method has another name now, and the patch is to follow.
sealed interface Patch {
    ClassDesc IN_FORCE = ClassDesc.of(BugInForce.class.getName());
    ClassDesc BUG = ClassDesc.of(Bug.class.getName());

    /// The class that is changed.
    String target();

    /// A `void` method does nothing.
    record Skip(String target, String method) implements Patch {}

    /// A `boolean` method always answers the same.
    record Returns(String target, String method, boolean answer) implements Patch {}

    /// In one method, calls of `callee` go to the static method `helper` of `helperClass` instead, with the object
    /// that was called as first argument.
    record Redirect(String target, String method, String callee, String helperClass, String helper) implements Patch {}

    /// The class as the patch has it.
    ///
    /// @param bug that the patch puts back
    default byte[] apply(byte[] bytes, Bug bug) {
        var found = new AtomicBoolean();
        var changed = transformed(bytes, transform(bug, found));
        if (!found.get()) {
            throw new IllegalStateException("there is nothing to change for " + this);
        }
        return changed;
    }

    /// Returns a class as it was compiled.
    static byte[] bytesOf(String name) throws IOException {
        try (var file = ClassLoader.getSystemResourceAsStream(fileOf(name))) {
            if (file == null) {
                throw new FileNotFoundException("a patch names the missing class " + name);
            }
            return file.readAllBytes();
        }
    }

    static String fileOf(String name) {
        return name.replace('.', '/') + ".class";
    }

    static byte[] transformed(byte[] bytes, ClassTransform transform) {
        var file = ClassFile.of();
        return file.transformClass(file.parse(bytes), transform);
    }

    private ClassTransform transform(Bug bug, AtomicBoolean found) {
        return switch (this) {
            case Skip(var _, var method) -> atStart(method, bug, found, CodeBuilder::return_);
            case Returns(var _, var method, var answer) ->
                atStart(
                        method,
                        bug,
                        found,
                        code -> code.loadConstant(answer ? 1 : 0).ireturn());
            case Redirect redirect ->
                ClassTransform.transformingMethodBodies(
                        method -> method.methodName().equalsString(redirect.method()),
                        (code, element) -> redirect(redirect, bug, found, code, element));
        };
    }

    /// Leaves `1` on the stack if the bug is in force, else `0`.
    private static CodeBuilder askWhetherInForce(CodeBuilder code, Bug bug) {
        return code.getstatic(BUG, bug.name(), BUG)
                .invokestatic(IN_FORCE, "is", MethodTypeDesc.of(ConstantDescs.CD_boolean, BUG));
    }

    private static ClassTransform atStart(String name, Bug bug, AtomicBoolean found, Consumer<CodeBuilder> end) {
        return ClassTransform.transformingMethodBodies(
                method -> method.methodName().equalsString(name), new CodeTransform() {
                    @Override
                    public void atStart(CodeBuilder code) {
                        found.set(true);
                        askWhetherInForce(code, bug).ifThen(end::accept);
                    }

                    @Override
                    public void accept(CodeBuilder code, CodeElement element) {
                        code.with(element);
                    }
                });
    }

    private static void redirect(Redirect patch, Bug bug, AtomicBoolean found, CodeBuilder code, CodeElement element) {
        if (element instanceof InvokeInstruction call && call.name().equalsString(patch.callee())) {
            found.set(true);
            var type = call.opcode() == Opcode.INVOKESTATIC
                    ? call.typeSymbol()
                    : call.typeSymbol().insertParameterTypes(0, ConstantDescs.CD_Object);
            askWhetherInForce(code, bug)
                    .ifThenElse(
                            then -> then.invokestatic(ClassDesc.of(patch.helperClass()), patch.helper(), type),
                            otherwise -> otherwise.with(call));
        } else {
            code.with(element);
        }
    }
}
