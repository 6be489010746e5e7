package dev.parvi.core.fingerprint;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.GeneratedFile;
import com.google.protobuf.Internal.EnumLite;
import com.google.protobuf.MessageOrBuilder;
import dev.parvi.entity.CommandContext;
import dev.parvi.entity.Entity;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.util.TraceMethodVisitor;

/** The instructions in the author's code that replay can reach, as text. The package documentation defines reachability. */
final class ReplayCode {
    private static final int API = Opcodes.ASM9;
    private static final int LATEST_VERSION = Opcodes.V24;
    private static final int VERSION_OFFSET = 7;
    private static final String COMMAND_CONTEXT = Type.getDescriptor(CommandContext.class);
    /** Libraries that the entity's class loader may also define. */
    private static final List<String> LIBRARIES =
            List.of("com/google/protobuf/", "dev/parvi/entity/", "dev/parvi/protobuf/", "org/slf4j/");
    /** The compiler numbers lambdas in the order of the source file, including those of commands. */
    private static final Pattern LAMBDA = Pattern.compile("lambda\\$[\\w$]+");

    private final Class<?> entity;
    private final MessageShapes messages;
    private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
    private final Set<String> instantiated = new HashSet<>();
    private final Set<String> reached = new HashSet<>();
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Map<String, Integer> lambdas = new HashMap<>();
    private final StringBuilder text = new StringBuilder();
    /** The entity and the classes with code that replay can reach. */
    private final Set<ClassNode> used = new LinkedHashSet<>();

    private boolean readsFields;
    /** The fields that were reached, as class and name, if their initializers are not followed. */
    private @Nullable Set<String> fields;

    /**
     * @param messages receives the message types that the code uses
     */
    ReplayCode(Class<?> entity, MessageShapes messages) {
        this.entity = entity;
        this.messages = messages;
    }

    String text() {
        reachInstance(Type.getInternalName(entity));
        while (!waiting.isEmpty()) {
            for (var next = waiting.poll(); next != null; next = waiting.poll()) next.run();
            if (readsFields) reachInitializers();
        }
        return text.toString();
    }

    /**
     * Returns the names of the fields that a constructor of the entity sets and an event method reads. Unlike {@link #text}, it starts with the
     * event methods alone, so that a method such as {@code close} may use these fields.
     */
    List<String> fieldsOfEventMethods() {
        var read = new HashSet<String>();
        fields = read;
        var own = lineage(Type.getInternalName(entity));
        var eventMethods = eventMethods();
        for (var type : own) instantiated.add(type.name);
        for (var type : own) reach(type, method -> eventMethods.contains(method.name + method.desc));
        for (var next = waiting.poll(); next != null; next = waiting.poll()) next.run();

        var found = new TreeSet<String>();
        for (var type : own)
            for (var method : type.methods)
                if (method.name.equals("<init>"))
                    for (var instruction : method.instructions)
                        if (instruction instanceof FieldInsnNode set
                                && (set.getOpcode() == Opcodes.PUTFIELD || set.getOpcode() == Opcodes.PUTSTATIC)
                                && read.contains(set.owner + "." + set.name)) found.add(set.name);
        // A constructor may also leave it to a method to set a field.
        for (var type : own)
            for (var field : type.fields)
                if ((field.access & Opcodes.ACC_STATIC) == 0 && read.contains(type.name + "." + field.name))
                    found.add(field.name);
        return List.copyOf(found);
    }

    /** Returns the names and descriptors of the abstract methods without a command context that Parvi's classes declare. */
    private Set<String> eventMethods() {
        var methods = new HashSet<String>();
        for (var type = entity.getSuperclass(); type != null; type = type.getSuperclass())
            if (type == Entity.class || isGenerated(type))
                for (var method : type.getDeclaredMethods())
                    if (Modifier.isAbstract(method.getModifiers()))
                        methods.add(method.getName() + Type.getMethodDescriptor(method));
        methods.removeIf(method -> method.contains(COMMAND_CONTEXT));
        return methods;
    }

    /** An initializer may change the fields of other classes, for example by filling a table. That matters only if replay uses a field. */
    private void reachInitializers() {
        for (var type : lineage(Type.getInternalName(entity)))
            reach(type, method -> method.name.equals("<init>") && !Initializers.isEmptyConstructor(method));
        for (var type : List.copyOf(used)) reach(type, method -> method.name.equals("<clinit>"));
    }

    /** Adds all methods that other code may call on an instance. Methods with a command context are left out, because replay has none. */
    private void reachInstance(String name) {
        for (var type : lineage(name)) {
            if (!instantiated.add(type.name)) continue;
            text.append(type.name)
                    .append(' ')
                    .append(type.superName)
                    .append(type.interfaces)
                    .append('\n');
            reach(
                    type,
                    method -> (method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE)) == 0
                            && !method.name.startsWith("<")
                            && !method.desc.contains(COMMAND_CONTEXT));
        }
    }

    /** Code that has a class may look up instances that its initializer creates, such as enum values. */
    private void reachClass(String name) {
        reachInstance(name);
        for (var type : lineage(name)) reach(type, Initializers::isStatic);
    }

    private void reachMethod(String owner, String name, String descriptor) {
        for (var type : lineage(owner))
            reach(type, method -> method.name.equals(name) && method.desc.equals(descriptor));
    }

    /** A field gets its value from the initializers of its class, or is a constant. */
    private void reachField(String owner, String name) {
        for (var type : lineage(owner)) {
            if (fields != null) {
                fields.add(type.name + "." + name);
                continue;
            }
            readsFields = true;
            reach(type, method -> method.name.startsWith("<") || Initializers.sets(method, name));
            for (var field : type.fields)
                if (field.name.equals(name) && field.value != null && reached.add(type.name + "." + name))
                    text.append(type.name)
                            .append('.')
                            .append(name)
                            .append(" = ")
                            .append(field.value)
                            .append('\n');
        }
    }

    private void reach(ClassNode type, Predicate<MethodNode> isReached) {
        used.add(type);
        type.methods.stream()
                .filter(isReached)
                .sorted(Comparator.comparing(method -> method.name + method.desc))
                .filter(method -> reached.add(type.name + "." + method.name + method.desc))
                .forEach(method -> waiting.add(() -> write(type, method)));
    }

    private void write(ClassNode type, MethodNode method) {
        var printer = new InstructionText();
        method.accept(new Follower(new TraceMethodVisitor(printer)));
        var written = new StringWriter();
        printer.print(new PrintWriter(written, true));
        var whole = type.name + "." + method.name + method.desc + "\n" + written;
        text.append(LAMBDA.matcher(whole).replaceAll(lambda -> "lambda" + number(type.name + lambda.group())));
    }

    private int number(String lambda) {
        return lambdas.computeIfAbsent(lambda, first -> lambdas.size());
    }

    /** Returns the class and all its supertypes that belong to the author's code. */
    private List<ClassNode> lineage(String name) {
        var found = new ArrayList<ClassNode>();
        addLineage(name, found);
        return found;
    }

    private void addLineage(String name, List<ClassNode> found) {
        var type = classes.computeIfAbsent(name, this::read);
        if (type.isEmpty() || found.contains(type.get())) return;
        found.add(type.get());
        Stream.concat(Stream.of(type.get().superName), type.get().interfaces.stream())
                .forEach(inherited -> addLineage(inherited, found));
    }

    /** Returns an empty result for classes of libraries, and for missing classes, which working code does not use. */
    private Optional<ClassNode> read(String name) {
        if (name.startsWith("[") || LIBRARIES.stream().anyMatch(name::startsWith) && !isEntity(name))
            return Optional.empty();
        try {
            var type = Class.forName(name.replace('/', '.'), false, entity.getClassLoader());
            if (type.getClassLoader() != entity.getClassLoader() || isGenerated(type)) return Optional.empty();
            return Optional.of(parse(type));
        } catch (ClassNotFoundException | NoClassDefFoundError missing) {
            return Optional.empty();
        }
    }

    private boolean isEntity(String name) {
        return name.equals(Type.getInternalName(entity));
    }

    /** Messages are described by their fields, not by their generated code. */
    private boolean isGenerated(Class<?> type) {
        if (type.getSuperclass() == Entity.class) return Modifier.isAbstract(type.getModifiers()) && type != entity;
        var isMessage = MessageOrBuilder.class.isAssignableFrom(type) || EnumLite.class.isAssignableFrom(type);
        if (isMessage) addShape(type);
        return isMessage || GeneratedFile.class.isAssignableFrom(type);
    }

    private void addShape(Class<?> type) {
        try {
            var descriptor = type.getMethod("getDescriptor").invoke(null);
            if (descriptor instanceof Descriptor message) messages.add(message);
            if (descriptor instanceof EnumDescriptor values) messages.add(values);
        } catch (ReflectiveOperationException | NullPointerException none) {
            // An interface of a message or the cases of a oneof. The code uses the message itself as well.
            return;
        }
    }

    private static ClassNode parse(Class<?> type) {
        try (var in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            if (in == null) throw new IllegalStateException("there is no class file of " + type.getName());
            var bytes = in.readAllBytes();
            // Newer compilers write the same instructions, but ASM refuses unknown class file versions.
            bytes[VERSION_OFFSET] = (byte) Math.min(bytes[VERSION_OFFSET], LATEST_VERSION);
            var node = new ClassNode();
            new ClassReader(bytes).accept(node, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            Initializers.split(node);
            return node;
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Adds everything that the instructions of a method refer to. */
    private final class Follower extends MethodVisitor {
        Follower(MethodVisitor next) {
            super(API, next);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            reachMethod(owner, name, descriptor);
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            reachField(owner, name);
            super.visitFieldInsn(opcode, owner, name, descriptor);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            if (opcode == Opcodes.NEW) reachInstance(type);
            super.visitTypeInsn(opcode, type);
        }

        @Override
        public void visitLdcInsn(Object value) {
            follow(value);
            super.visitLdcInsn(value);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            follow(bootstrap);
            // A lambda is an instance of this interface, whose default methods other code may call.
            var result = Type.getReturnType(descriptor);
            if (result.getSort() == Type.OBJECT) reachInstance(result.getInternalName());
            for (var argument : arguments) follow(argument);
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
        }

        private void follow(Object constant) {
            if (constant instanceof Type type && type.getSort() == Type.OBJECT) reachClass(type.getInternalName());
            if (constant instanceof Handle handle) follow(handle);
            if (constant instanceof ConstantDynamic dynamic) {
                follow(dynamic.getBootstrapMethod());
                for (var n = 0; n < dynamic.getBootstrapMethodArgumentCount(); n++)
                    follow(dynamic.getBootstrapMethodArgument(n));
            }
        }

        private void follow(Handle handle) {
            if (handle.getTag() == Opcodes.H_NEWINVOKESPECIAL) reachInstance(handle.getOwner());
            if (handle.getTag() <= Opcodes.H_PUTSTATIC) reachField(handle.getOwner(), handle.getName());
            else reachMethod(handle.getOwner(), handle.getName(), handle.getDesc());
        }
    }
}
