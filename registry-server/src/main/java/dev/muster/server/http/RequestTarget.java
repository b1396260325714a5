// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalizes and validates the request target (RFC 9112, section 3.2). Stateless. */
final class RequestTarget {
    private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://([^/?#]*)(.*)");

    /**
     * Matches bytes outside printable ASCII, which some clients send without percent-encoding. It includes control characters,
     * because the host of an absolute URL is copied into a header, which must not contain them.
     */
    private static final Pattern NOT_ENCODED = Pattern.compile("[^ -~]");

    private static final Pattern ENCODED = Pattern.compile("(?:%\\p{XDigit}{2})++");

    private RequestTarget() {}

    /** Percent-encodes raw bytes, and converts an absolute URL to a path. The host of such a URL replaces the {@code Host} header. */
    static void normalize(HttpRequest request) {
        request.setUri(NOT_ENCODED
                .matcher(request.uri())
                .replaceAll(sent -> String.format("%%%02X", (int) sent.group().charAt(0))));
        Matcher url = ABSOLUTE.matcher(request.uri());
        if (url.matches()) {
            String path = url.group(2);
            request.headers().set(HttpHeaderNames.HOST, url.group(1));
            request.setUri(path.startsWith("/") ? path : "/" + path);
        }
    }

    /** Returns whether the encoded bytes of a URL are UTF-8. Other bytes would be replaced by a question mark. */
    static boolean isUtf8(String uri) {
        return ENCODED.matcher(uri)
                .results()
                .map(bytes -> HexFormat.of().parseHex(bytes.group().replace("%", "")))
                .allMatch(bytes -> ByteString.copyFrom(bytes).isValidUtf8());
    }
}
