/**
 * Decides whether a stored snapshot is still valid. A snapshot only shortens replay, so it is valid if the current code would produce the
 * same one. Checking that would need the replay that the snapshot saves. Instead, a snapshot contains a {@linkplain
 * dev.parvi.core.fingerprint.Fingerprint fingerprint} of everything that determined it, and is valid if the current fingerprint is
 * the same.
 *
 * <p>The fingerprint must change whenever replay could produce another state, and should not change otherwise, because each change costs
 * one full replay of every entity with a snapshot. It is a hash of three parts.
 *
 * <ul>
 *   <li><b>The messages</b> of state and events with all types that they contain: names, numbers and types of fields, and the values of
 *       enums. Names matter because code finds fields by name: if two fields of the same type swap their numbers, the code does not change.
 *   <li><b>The code that replay can reach</b>, method by method, starting with the event methods. Most changes of an entity concern its
 *       commands and do not matter here: a method with a {@code CommandContext} is included only if an event method calls it. Instructions
 *       are compared rather than files, so that comments, line numbers, the order of methods, time stamps and names of jars do not matter.
 *   <li><b>A version</b> that authors can increase: the option {@code snapshot_version}.
 * </ul>
 *
 * <p>Reachability is determined without running the code, and conservatively. A call reaches the method that it names, in the named class
 * and its supertypes. A class that is instantiated, or named as a constant, contributes all its instance methods, because other code may
 * call them through a superclass or an interface. A field contributes the initializers of its class, and so does a class that is named as a
 * constant, because enum values are looked up that way. A lambda contributes the default methods of its interface.
 *
 * <p>Initializers may also change the fields of other classes. So if replay uses any field, the constructors of the entity and the static
 * initializers of all classes with reached code are included. A constant that only calls the JDK, and the table of an enum switch, are
 * included only if replay uses their own field.
 *
 * <p>Only code from the entity's class loader is included. The JDK, Protobuf, SLF4J and Parvi with its libraries are not: their new
 * releases must not cause a full replay. For the same reason, the generated superclass of the entity and the code of generated messages are
 * not included. If a release of Parvi changes the meaning of snapshots, it increases {@code Fingerprint.MEANING}.
 *
 * <p>The fingerprint does not contain settings. A node refuses an entity whose event methods could read them.
 *
 * <p>Authors must increase the version for changes that the fingerprint cannot detect: files and system properties that event methods read,
 * classes found by reflection or {@code ServiceLoader}, and a corrected error in one of the libraries that are not included.
 */
@NullMarked
package dev.parvi.core.fingerprint;

import org.jspecify.annotations.NullMarked;
