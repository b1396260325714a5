// SPDX-License-Identifier: Apache-2.0
package dev.muster.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;

/** Creates named pipes, which Java cannot. Stateless. */
final class NamedPipe {
    private NamedPipe() {}

    static Path create(Path pipe) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("mkfifo", pipe.toString())
                        .inheritIO()
                        .start()
                        .waitFor())
                .isZero();
        return pipe;
    }
}
