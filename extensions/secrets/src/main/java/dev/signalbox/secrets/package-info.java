/** Reads secrets from Vault and AWS Secrets Manager. Must not store or log a token or a value. */
@NullMarked
package dev.signalbox.secrets;

import org.jspecify.annotations.NullMarked;
