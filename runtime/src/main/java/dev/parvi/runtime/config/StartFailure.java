package dev.parvi.runtime.config;

import dev.parvi.entity.text.Passwords;
import dev.parvi.persistence.UnusableStore;

/**
 * Indicates that a node cannot start or cannot continue, for a reason that the user can fix. The message is one sentence. The process
 * prints it and ends with {@link #exit()}.
 */
public final class StartFailure extends RuntimeException {
    private final Exit exit;

    private StartFailure(Exit exit, String sentence) {
        super(Passwords.masked(sentence), null, false, false);
        this.exit = exit;
    }

    /** Creates a failure that is not caused by the settings or the command line. */
    public static StartFailure of(Exit exit, String sentence) {
        return new StartFailure(exit, sentence);
    }

    /** Creates a failure for an error in the settings or in the command line. */
    public static StartFailure usage(String sentence) {
        return new StartFailure(Exit.USAGE, sentence);
    }

    /** Creates the failure for a store that cannot be opened. */
    public static StartFailure of(UnusableStore failure) {
        return of(failure.isWrongSetting() ? Exit.USAGE : Exit.MACHINE, NodeSettings.sentence(failure.getMessage()));
    }

    public Exit exit() {
        return exit;
    }

    /** Returns the problem and its solution, in one sentence. */
    public String sentence() {
        return String.valueOf(getMessage());
    }

    /** The exit codes of the process. Scripts may depend on them. */
    public enum Exit {
        /** The node was asked to stop. */
        OK(0),
        /** An error in Parvi or in the code of an entity. The log has the details. */
        FAULT(1),
        /** An option or setting is invalid, or the entities do not fit the stored events. */
        USAGE(2),
        /** A port, a folder, a store or the JDK does not meet the requirements. */
        MACHINE(3),
        /** The node could not become a member of the cluster. */
        JOIN(4),
        /** The cluster removed this node, which therefore had to stop. */
        REMOVED(5),
        /** Stored data is damaged. The output has the details. */
        DAMAGE(6),
        /** A comparison has found no difference, but could not compare everything. */
        INCOMPLETE(7);

        private final int code;

        Exit(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
