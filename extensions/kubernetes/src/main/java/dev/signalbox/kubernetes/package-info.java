/** Connects the engine for pods and workflows to a worker, its server and the doctor. Must not know other engines. */
@NullMarked
package dev.signalbox.kubernetes;

import org.jspecify.annotations.NullMarked;
