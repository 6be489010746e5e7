package dev.parvi.core.fingerprint;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TypeInsnNode;

/**
 * Moves the statements of a static initializer that affect only one field into a method for this field. A constant or an enum switch that only
 * commands use is then not a part of the fingerprint.
 */
final class Initializers {
    private static final String STATIC = "<clinit>";
    /** The start of the names of the new methods, which no compiler writes. */
    private static final String SETS = "=";

    private static final String SWITCH_TABLE = "$SwitchMap$";
    /** An entry of a switch table: the table, the enum value, its ordinal, the case. */
    private static final int SWITCH_ENTRY = 4;

    private Initializers() {}

    /** Returns whether the method is the static initializer or a part of it. */
    static boolean isStatic(MethodNode method) {
        return method.name.equals(STATIC) || method.name.startsWith(SETS);
    }

    static boolean sets(MethodNode method, String field) {
        return method.name.equals(SETS + field);
    }

    /** Returns whether the constructor only calls that of the superclass without arguments. */
    static boolean isEmptyConstructor(MethodNode constructor) {
        return constructor.instructions.size() == 3;
    }

    static void split(ClassNode type) {
        for (var method : List.copyOf(type.methods)) {
            if (!method.name.equals(STATIC)) continue;
            var hasOnlyTables = !type.fields.isEmpty()
                    && type.fields.stream().allMatch(field -> field.name.startsWith(SWITCH_TABLE));
            if (hasOnlyTables) splitSwitchTables(type, method);
            else splitConstants(type, method);
            if (hasOnlyTables || method.instructions.size() == 1) type.methods.remove(method);
        }
    }

    /** The compiler puts the tables of all enum switches of a class into one other class. */
    private static void splitSwitchTables(ClassNode type, MethodNode initializer) {
        var all = List.of(initializer.instructions.toArray());
        for (var table : type.fields) {
            var entries = new ArrayList<AbstractInsnNode>();
            for (var n = 0; n < all.size(); n++)
                if (all.get(n) instanceof FieldInsnNode read
                        && read.getOpcode() == Opcodes.GETSTATIC
                        && read.name.equals(table.name)) entries.addAll(all.subList(n, n + SWITCH_ENTRY));
            move(entries, initializer, type, table.name);
        }
    }

    private static void splitConstants(ClassNode type, MethodNode initializer) {
        var statement = new ArrayList<AbstractInsnNode>();
        for (var instruction : initializer.instructions.toArray()) {
            if (!(instruction instanceof FieldInsnNode write && write.getOpcode() == Opcodes.PUTSTATIC)) {
                statement.add(instruction);
                continue;
            }
            // The value of an assignment inside of an expression is used again, so the statements are no longer
            // separate.
            var last = statement.isEmpty()
                    ? Opcodes.DUP
                    : statement.get(statement.size() - 1).getOpcode();
            if (last >= Opcodes.DUP && last <= Opcodes.DUP2_X2) return;
            var isConstant = write.owner.equals(type.name)
                    && type.fields.stream()
                            .anyMatch(field -> field.name.equals(write.name) && (field.access & Opcodes.ACC_FINAL) != 0)
                    && statement.stream().allMatch(Initializers::isConstant);
            statement.add(write);
            if (isConstant) move(statement, initializer, type, write.name);
            statement.clear();
        }
    }

    /** Returns whether the instruction can only compute a value from literals, without a branch and without the author's code or fields. */
    private static boolean isConstant(AbstractInsnNode instruction) {
        if (instruction instanceof MethodInsnNode call) return call.owner.startsWith("java/");
        if (instruction instanceof TypeInsnNode type) return type.desc.startsWith("java/");
        if (instruction instanceof LdcInsnNode literal)
            return literal.cst instanceof String || literal.cst instanceof Number;
        // A result that is dropped shows a call for its effect.
        return instruction instanceof IntInsnNode
                || instruction instanceof InsnNode && instruction.getOpcode() != Opcodes.POP;
    }

    private static void move(List<AbstractInsnNode> instructions, MethodNode from, ClassNode type, String field) {
        var part = new MethodNode(Opcodes.ACC_STATIC, SETS + field, "()V", null, null);
        for (var instruction : instructions) {
            from.instructions.remove(instruction);
            part.instructions.add(instruction);
        }
        type.methods.add(part);
    }
}
