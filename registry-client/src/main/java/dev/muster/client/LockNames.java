// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Pattern;

/** Derives names of locks from the keys that frameworks use. Stateless. */
final class LockNames {
    private static final int MAX_CHARS = 128;
    private static final int HASH_BYTES = 8;
    private static final Pattern ALLOWED = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9_-]|\\.(?!\\.))*(?<![._-])");

    private LockNames() {}

    /** Returns {@code application.key}, or a name with a hash of the key if the registry would refuse that. */
    static String name(String application, String key) {
        Objects.requireNonNull(application, "application");
        String name = application + "." + key;
        if (isAllowed(name)) {
            return name;
        }
        String hash = hash(key);
        String readable = key.replaceAll("[^A-Za-z0-9]+", "-").replaceAll("^-", "");
        int room = Math.max(0, MAX_CHARS - application.length() - hash.length() - 2);
        return application + "." + readable.substring(0, Math.min(room, readable.length())) + "-" + hash;
    }

    /** Whether the registry accepts this name. */
    static boolean isAllowed(String name) {
        return name.length() <= MAX_CHARS && ALLOWED.matcher(name).matches();
    }

    private static String hash(String key) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
