package dev.parvi.core.fingerprint;

import java.util.StringJoiner;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.util.Textifier;

/**
 * ASM's text of instructions, with all their arguments. ASM leaves out the dynamic constants after 16,384 characters of one instruction, as in a
 * large switch with patterns. A change of such a case must change the fingerprint too.
 */
final class InstructionText extends Textifier {
    private static final String BEFORE_ARGUMENTS = "// arguments:\n";
    private static final String AFTER_ARGUMENTS = "\n    ]\n";

    InstructionText() {
        super(Opcodes.ASM9);
    }

    /** Lets ASM write the instruction once for each argument, and joins the arguments as ASM does. */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        StringJoiner whole = null;
        for (var argument : arguments) {
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, argument);
            var single = (String) text.remove(text.size() - 1);
            var start = single.indexOf(BEFORE_ARGUMENTS) + BEFORE_ARGUMENTS.length();
            if (whole == null) whole = new StringJoiner(", \n", single.substring(0, start), AFTER_ARGUMENTS);
            whole.add(single.substring(start, single.length() - AFTER_ARGUMENTS.length()));
        }
        if (whole == null) super.visitInvokeDynamicInsn(name, descriptor, bootstrap);
        else text.add(whole.toString());
    }
}
