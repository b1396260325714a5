// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.Programs;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * One browser for the tests of a class. Skips them if Chromium is not installed. A test fails if a script on a page has failed or
 * has violated the security policy.
 */
final class BrowserExtension implements BeforeAllCallback, AfterEachCallback, AfterAllCallback {
    private static final int HTTP_PORT_OFFSET = 2;

    private @Nullable Browser browser;

    Browser get() {
        if (browser == null) {
            throw new IllegalStateException("the browser does not run");
        }
        return browser;
    }

    /** Shows a view of the console of this node in a wide window. */
    Browser open(TestNode node, String view) {
        Browser opened = get();
        opened.resize(1_440, 900);
        opened.open("http://127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET) + "/#/" + view);
        return opened;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        Path program = Programs.find("chromium", "google-chrome");
        browser = Browser.start(program);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        assertThat(get().problems()).isEmpty();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (browser != null) {
            browser.close();
        }
    }
}
