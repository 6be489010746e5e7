/**
 * Loads the user's entities, consumers and connectors, and checks that they can read the stored data. Start with {@link
 * dev.parvi.runtime.code.UserCode}.
 *
 * <p><b>Conflicts.</b> A class path is refused if it has two versions of one jar, or different classes of one name. Different libraries may share
 * identical classes, annotations, {@code javax} and {@code jakarta} APIs, the APIs that logging bridges replace, and up to a tenth of their other
 * classes.
 *
 * <p><b>Merged jars.</b> A merge, as by the Shade and Shadow plugins, keeps only one list of each name in {@code META-INF/services}. The build
 * therefore also puts a marker file beside each class, such as {@code Mails.parvi-EventConsumer}. A merged jar is refused if it has such a class with
 * neither an entry nor a marker.
 *
 * <p><b>Class loading.</b> The project's resources, such as {@code reference.conf}, hide the node's resources of the same name from the project's
 * code. In callbacks of futures and in the JDK's common pool, {@code ServiceLoader.load} finds the project's providers only if it gets
 * {@code getClass().getClassLoader()}.
 *
 * <p><b>Instances.</b> An instance that is {@link AutoCloseable} is closed at a stop, a reload or a failed start. Consumers first get up to 15
 * seconds to finish their current events, or five seconds if the node ends after a failure. A consumer's {@code name()} must not read fields, because
 * it is also called when the consumer's settings are absent. If an entity takes settings, it is refused if its event methods read instance fields, or
 * static fields that the constructor sets.
 */
@NullMarked
package dev.parvi.runtime.code;

import org.jspecify.annotations.NullMarked;
