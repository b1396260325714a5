// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import com.google.protobuf.ByteString;
import io.netty.util.NetUtil;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes and divides names of DNS, and turns addresses into names. Stateless. */
final class DnsNames {
    /** Names of services are below this label. */
    static final String SERVICES = "service";
    /** The protocol in a name of RFC 2782. */
    static final String TCP = "_tcp";
    /**
     * The parent label of the names for IP addresses, as in {@code 0a000005.addr.muster}. Such a name encodes its address, so nothing has
     * to be stored for it.
     */
    static final String ADDRESSES = "addr";

    private DnsNames() {}

    /** Encodes a valid name of up to 253 characters. */
    static ByteString encode(String name) {
        ByteString.Output encoded = ByteString.newOutput();
        for (String label : name.split("\\.", -1)) {
            // Skip the empty last label of a name that ends with a dot.
            if (!label.isEmpty()) {
                encoded.write(label.length());
                encoded.write(label.getBytes(StandardCharsets.ISO_8859_1), 0, label.length());
            }
        }
        encoded.write(0);
        return encoded.toByteString();
    }

    static String last(List<String> labels) {
        return labels.get(labels.size() - 1);
    }

    static List<String> last(List<String> labels, int count) {
        return labels.subList(labels.size() - count, labels.size());
    }

    static List<String> withoutLast(List<String> labels, int count) {
        return labels.subList(0, labels.size() - count);
    }

    /** Returns the bytes of an IP address; null if the host is a name. */
    static byte @Nullable [] address(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host);
    }

    /** Returns the name that stands for the address in this domain, such as {@code 0a000005.addr.muster}. */
    static String of(byte[] address, String domain) {
        return HexFormat.of().formatHex(address) + "." + domain;
    }

    /** Returns the address in the first label of a name from {@link #of}; null if it contains none. */
    static byte @Nullable [] parse(String label) {
        if (label.length() != 8 && label.length() != 32) {
            return null;
        }
        try {
            return HexFormat.of().parseHex(label);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
