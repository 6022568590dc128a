package io.weirlog.simulation.runtime;

import io.grpc.stub.AbstractStub;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.invoke.MethodType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Rewrites the calls and method references of a class to the methods that are marked with [Replaces].
public final class Redirects {
    private static final ClassDesc STUB = describe(AbstractStub.class);

    private final Map<Callee, DirectMethodHandleDesc> replacements = new HashMap<>();
    private final List<Class<?>> holders;

    private record Callee(ClassDesc owner, String name, String descriptor) {}

    /// @param holders have the replacements. They stay unchanged, so that they can call the originals
    public Redirects(List<Class<?>> holders) {
        this.holders = holders;
        for (var holder : holders) {
            for (var method : holder.getMethods()) {
                var replaces = method.getAnnotation(Replaces.class);
                if (replaces != null) {
                    add(
                            holder,
                            replaces.value(),
                            method.getName(),
                            MethodType.methodType(method.getReturnType(), method.getParameterTypes()));
                }
            }
        }
    }

    private void add(Class<?> holder, Class<?> owner, String name, MethodType type) {
        var original = has(owner, name, type) ? type : type.dropParameterTypes(0, 1);
        if (!has(owner, name, original)) {
            throw new IllegalStateException(owner + " has no method " + name + original + " to replace");
        }
        replacements.put(
                new Callee(describe(owner), name, original.descriptorString()),
                MethodHandleDesc.of(
                        DirectMethodHandleDesc.Kind.STATIC, describe(holder), name, type.descriptorString()));
    }

    private static boolean has(Class<?> owner, String name, MethodType type) {
        return Stream.concat(Stream.of(owner.getMethods()), Stream.of(owner.getDeclaredMethods()))
                .anyMatch(method -> method.getName().equals(name)
                        && type.equals(MethodType.methodType(method.getReturnType(), method.getParameterTypes())));
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.of(type.getName());
    }

    public byte[] apply(String className, byte[] bytes) {
        if (className.startsWith(getClass().getPackageName())
                || holders.stream().anyMatch(holder -> holder.getName().equals(className))) {
            return bytes;
        }
        var model = ClassFile.of().parse(bytes);
        var isAffected = StreamSupport.stream(model.constantPool().spliterator(), false)
                .anyMatch(entry -> entry instanceof MemberRefEntry member && find(member) != null);
        return isAffected
                ? ClassFile.of().transformClass(model, ClassTransform.transformingMethodBodies(this::rewrite))
                : bytes;
    }

    private void rewrite(CodeBuilder code, CodeElement element) {
        // A replacement calls the original, so one for `super.join()` would call its own caller.
        var to = element instanceof InvokeInstruction call && call.opcode() != Opcode.INVOKESPECIAL
                ? find(call.method())
                : null;
        if (to != null) {
            code.invokestatic(to.owner(), to.methodName(), to.invocationType());
        } else if (element instanceof InvokeDynamicInstruction site) {
            var arguments = site.bootstrapArgs().stream().map(this::rewritten).toArray(ConstantDesc[]::new);
            code.invokedynamic(DynamicCallSiteDesc.of(
                    site.bootstrapMethod(), site.name().stringValue(), site.typeSymbol(), arguments));
        } else {
            code.with(element);
        }
    }

    private ConstantDesc rewritten(ConstantDesc argument) {
        return argument instanceof DirectMethodHandleDesc handle
                ? Objects.requireNonNullElse(
                        find(handle.owner(), handle.methodName(), handle.lookupDescriptor()), handle)
                : argument;
    }

    private @Nullable DirectMethodHandleDesc find(MemberRefEntry member) {
        return find(
                member.owner().asSymbol(),
                member.name().stringValue(),
                member.type().stringValue());
    }

    /// A call names the generated stub as the owner of the methods that it inherits.
    private @Nullable DirectMethodHandleDesc find(ClassDesc owner, String name, String descriptor) {
        return replacements.get(
                new Callee(owner.descriptorString().endsWith("Stub;") ? STUB : owner, name, descriptor));
    }
}
