/** What the tests of all modules with servers and nodes have in common; not for applications. */
@NullMarked
package dev.parvi.servers;

import org.jspecify.annotations.NullMarked;
