// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.sites;

import dev.muster.client.MusterException;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/**
 * A failed call to another site, with advice that refers to the settings in the mirror's configuration file. Immutable.
 *
 * @param text what was wrong, and what to change
 * @param isRejection whether a node was reached, but one side does not accept the other. Waiting does not help then
 */
public record SiteFailure(String text, boolean isRejection) {
    /**
     * Matches the client library's advice about TLS command-line options and environment variables. That advice is replaced, because
     * those options configure the connection to the local cluster, not to the other site.
     */
    private static final Pattern ALL_OPTIONS = Pattern.compile("--cacert, --cert [^)]*");

    private static final Pattern AUTHORITY_OPTION = Pattern.compile("--cacert[^)]*");
    private static final String PLACE = " of this site in the mirror's file";

    /** Converts an exception of the client that is connected to the other site. */
    public static SiteFailure of(MusterException failure) {
        String text = ALL_OPTIONS.matcher(failure.detail()).replaceAll("'cacert', 'cert' and 'key'" + PLACE);
        return new SiteFailure(
                AUTHORITY_OPTION.matcher(text).replaceAll("'cacert'" + PLACE),
                failure.reason() == MusterException.Reason.UNAUTHENTICATED
                        || failure.reason() == MusterException.Reason.PERMISSION_DENIED
                        || isTlsRejection(failure));
    }

    /**
     * Whether a TLS handshake has failed. The client reports that as an unavailable node, so only the cause
     * distinguishes it from an outage.
     */
    private static boolean isTlsRejection(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(SSLHandshakeException.class::isInstance);
    }
}
