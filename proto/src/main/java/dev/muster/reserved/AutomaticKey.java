// SPDX-License-Identifier: Apache-2.0
package dev.muster.reserved;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An idempotency key that a client library chooses for one write. The key names a position that the registry had reached before the first
 * attempt. So the registry can tell a new key from a key whose result it may have forgotten. The results of the replicated state machine
 * depend on the key's text format, so that format must never change. Immutable.
 *
 * <p>A key of the form {@code muster-auto:EPOCH_ID:REVISION:UUID} is an automatic key. Take {@code epochId} and {@code revision} from a
 * recent response, and write a random UUID in lower case. The registry stores these keys apart from other idempotency keys, and also
 * stores the result if it rejects the write. If it may have forgotten the key, it refuses the request (over HTTP with status 410), and
 * does not execute that attempt. Use a new key then, unless an earlier attempt has an unknown outcome.
 *
 * @param epochId the epoch of a recent response
 * @param revision the revision of that response
 * @param nonce a random text that distinguishes the writes with this position
 */
public record AutomaticKey(long epochId, long revision, String nonce) {
    private static final String PREFIX = "muster-auto:";
    private static final Pattern FORM = Pattern.compile(PREFIX + "([0-9a-f]{16}):([0-9]{1,18}):([0-9a-f-]+)");

    /** Parses an idempotency key. Returns null if it does not have the form of an automatic key. */
    public static @Nullable AutomaticKey parse(String text) {
        if (!text.startsWith(PREFIX)) {
            return null;
        }
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? new AutomaticKey(
                        Long.parseUnsignedLong(parts.group(1), 16), Long.parseLong(parts.group(2)), parts.group(3))
                : null;
    }

    /** The value of the header {@code Idempotency-Key}. */
    public String text() {
        return PREFIX + HexFormat.of().toHexDigits(epochId) + ":" + revision + ":" + nonce;
    }
}
