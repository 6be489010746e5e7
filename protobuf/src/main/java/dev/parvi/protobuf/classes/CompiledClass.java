package dev.parvi.protobuf.classes;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InnerClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/** The facts of one class file. Classes are named as for {@link Class#forName}. */
final class CompiledClass {
    private static final int VERSION_OFFSET = 7;
    private static final String CONSTRUCTOR = "<init>";
    private static final Set<String> OF_NODES = Set.of("()V", "(Ldev/parvi/entity/Settings;)V");

    private final ClassNode node = new ClassNode();
    private final Set<String> created = new HashSet<>();
    private final Set<String> called = new HashSet<>();

    CompiledClass(byte[] bytes) {
        // Newer compilers write the same structures, but ASM refuses unknown class file versions.
        bytes[VERSION_OFFSET] = (byte) Math.min(bytes[VERSION_OFFSET], Opcodes.V24);
        new ClassReader(bytes).accept(node, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        for (var method : node.methods) method.instructions.forEach(this::note);
    }

    private void note(AbstractInsnNode instruction) {
        // this(...) and super(...) call a constructor too, but create nothing.
        if (instruction instanceof TypeInsnNode type && type.getOpcode() == Opcodes.NEW) note(type.desc, CONSTRUCTOR);
        if (instruction instanceof MethodInsnNode call && !call.name.equals(CONSTRUCTOR)) note(call.owner, call.name);
        if (instruction instanceof FieldInsnNode field) note(field.owner, field.name);
        if (instruction instanceof InvokeDynamicInsnNode lambda)
            for (var argument : lambda.bsmArgs)
                if (argument instanceof Handle target) note(target.getOwner(), target.getName());
    }

    private void note(String owner, String member) {
        (member.equals(CONSTRUCTOR) ? created : called).add(dotted(owner));
    }

    String name() {
        return dotted(node.name);
    }

    String simpleName() {
        return nesting().map(nested -> nested.innerName).orElse(node.name.substring(node.name.lastIndexOf('/') + 1));
    }

    /** Returns the superclass, followed by the interfaces. */
    List<String> supertypes() {
        return Stream.concat(Stream.ofNullable(node.superName), node.interfaces.stream())
                .map(CompiledClass::dotted)
                .toList();
    }

    /** Returns whether its code creates an instance of that class. */
    boolean creates(String className) {
        return created.contains(className);
    }

    /** Returns whether its code uses a method or a field of that class. */
    boolean calls(String className) {
        return called.contains(className);
    }

    /** Returns whether it is abstract, or has protected constructors for subclasses. */
    boolean isBaseClass() {
        return has(node.access, Opcodes.ACC_ABSTRACT)
                || (!has(node.access, Opcodes.ACC_FINAL)
                        && constructors().allMatch(constructor -> has(constructor.access, Opcodes.ACC_PROTECTED)));
    }

    /** Returns what must change before a node can create an instance, or nothing. */
    List<String> cures() {
        var cures = new ArrayList<String>();
        int access = nesting().map(nested -> nested.access).orElse(node.access);
        if (!has(access, Opcodes.ACC_PUBLIC)) cures.add("make it public");
        if (isKotlinObject()) cures.add("declare a class instead of an object");
        else if (nesting().isPresent() && !has(access, Opcodes.ACC_STATIC))
            cures.add("make it a top-level or static nested class");
        else if (constructors().noneMatch(each -> OF_NODES.contains(each.desc) && isPublic(each, access)))
            cures.add("give it a public constructor without parameters, or one whose only parameter is Settings");
        return cures;
    }

    boolean isKotlinObject() {
        return node.visibleAnnotations != null
                && node.visibleAnnotations.stream().anyMatch(annotation -> annotation.desc.equals("Lkotlin/Metadata;"))
                && node.fields.stream().anyMatch(field -> field.name.equals("INSTANCE"));
    }

    /** The default constructor has the access of its class, and becomes public with it. */
    private static boolean isPublic(MethodNode constructor, int ofClass) {
        int visibility = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED | Opcodes.ACC_PRIVATE;
        return has(constructor.access, Opcodes.ACC_PUBLIC)
                || (constructor.access & visibility) == (ofClass & visibility);
    }

    /** Returns whether it declares a method with this name and no parameters. */
    boolean declares(String method) {
        return methods(method).findAny().isPresent();
    }

    boolean declaresWithAnyParameters(String method) {
        return node.methods.stream().anyMatch(each -> each.name.equals(method));
    }

    /** Returns the result of a method that only returns a constant. */
    Optional<String> constantResult(String method) {
        var code = methods(method)
                .flatMap(found -> Stream.of(found.instructions.toArray()))
                .filter(instruction -> instruction.getOpcode() > Opcodes.NOP)
                .toList();
        return code.size() == 2 && code.get(0) instanceof LdcInsnNode constant
                ? Optional.of(String.valueOf(constant.cst))
                : Optional.empty();
    }

    Optional<String> constantField(String name) {
        return node.fields.stream()
                .filter(field -> field.name.equals(name) && field.value != null)
                .findFirst()
                .map(field -> String.valueOf(field.value));
    }

    private Stream<MethodNode> methods(String name) {
        return node.methods.stream().filter(method -> method.name.equals(name) && method.desc.startsWith("()"));
    }

    private Stream<MethodNode> constructors() {
        return node.methods.stream().filter(method -> method.name.equals(CONSTRUCTOR));
    }

    private Optional<InnerClassNode> nesting() {
        return node.innerClasses.stream()
                .filter(nested -> nested.name.equals(node.name))
                .findFirst();
    }

    /** Returns whether it has no name in the source. Kotlin makes such classes public. */
    boolean isAnonymous() {
        return node.outerClass != null;
    }

    private static boolean has(int access, int flag) {
        return (access & flag) != 0;
    }

    private static String dotted(String internalName) {
        return internalName.replace('/', '.');
    }
}
