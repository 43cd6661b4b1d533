/**
 * A fake Armada for tests and benchmarks, with the real wire format and failure modes but no
 * backend. It must not depend on the cache of Armada's job states.
 */
@org.jspecify.annotations.NullMarked
package dev.signalbox.armada.scripted;
