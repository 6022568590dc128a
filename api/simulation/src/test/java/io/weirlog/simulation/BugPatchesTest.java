package io.weirlog.simulation;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.weirlog.replication.core.Bug;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks without a simulation that the patches of [BugBankTest] still fit the product. They name their methods as
/// text, so the compiler does not notice a change of a name or a signature.
class BugPatchesTest {
    @Test
    void eachPatchFitsTheProduct() {
        assertAll(Stream.of(Bug.values())
                .flatMap(bug -> BugPatches.of(bug).stream().map(patch -> () -> check(patch, bug))));
    }

    @Test
    void eachBuggyRoleFitsTheProduct() throws Exception {
        for (var role : BugPatches.ROLES) {
            var bytes = role.apply(Patch.bytesOf(role.target()));
            assertEquals(List.of(), ClassFile.of().verify(bytes), role::toString);
            linkCalls(role.target(), bytes, role.subclass());
        }
    }

    @Test
    void aPatchOfAMissingMethodFails() {
        var patch = new Patch.Skip(BugInForce.class.getName(), "renamed");
        var failure = assertThrows(IllegalStateException.class, () -> check(patch, Bug.PAUSE_IGNORED));
        assertTrue(failure.toString().contains("renamed"), failure::toString);
    }

    @Test
    void aHelperWithAnotherSignatureFails() {
        var patch = BugPatches.former(BugInForce.class.getName(), "bug", "get", "isNever");
        assertThrows(NoSuchMethodException.class, () -> check(patch, Bug.PAUSE_IGNORED));
    }

    private static void check(Patch patch, Bug bug) throws IOException, ReflectiveOperationException {
        var bytes = patch.apply(Patch.bytesOf(patch.target()), bug);
        assertEquals(List.of(), ClassFile.of().verify(bytes), patch::toString);
        if (patch instanceof Patch.Redirect redirect) {
            linkCalls(patch.target(), bytes, redirect.helperClass());
        }
    }

    /// The virtual machine links a call only when it first runs, which may take a search many seeds.
    private static void linkCalls(String caller, byte[] bytes, String callee) throws ReflectiveOperationException {
        var lookup = MethodHandles.privateLookupIn(
                Class.forName(caller, false, Patch.class.getClassLoader()), MethodHandles.lookup());
        var owner = lookup.findClass(callee);
        for (var entry : ClassFile.of().parse(bytes).constantPool()) {
            if (entry instanceof MethodRefEntry call && call.owner().name().equalsString(callee.replace('.', '/'))) {
                var type = MethodType.fromMethodDescriptorString(call.type().stringValue(), owner.getClassLoader());
                var _ = call.name().equalsString(ConstantDescs.INIT_NAME)
                        ? lookup.findConstructor(owner, type)
                        : lookup.findStatic(owner, call.name().stringValue(), type);
            }
        }
    }
}
