// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.server.http.HttpRoutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes the description of the HTTP API to a file, which the distribution contains. Used by the build. */
public final class ApiDocument {
    private ApiDocument() {}

    /** The argument is the path of the file. */
    public static void main(String[] arguments) throws IOException {
        Files.writeString(Path.of(arguments[0]), HttpRoutes.openApi(Version.CURRENT));
    }
}
