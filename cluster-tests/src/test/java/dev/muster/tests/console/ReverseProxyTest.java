// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The web console in Chromium behind reverse proxies. Skipped if a program is not installed. */
@ClusterTest(embedded = true, nodes = 1, settings = "http.hosts=" + Browser.PROXY_HOST)
@Tag("nightly")
final class ReverseProxyTest {
    private static final String SNAPSHOT = "Write a snapshot";

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @ParameterizedTest
    @ValueSource(strings = {"nginx", "haproxy", "caddy"})
    void documentedProxyServesEverything(String program, TestCluster cluster) throws Exception {
        ConsolePages.fill(cluster);
        try (ReverseProxy proxy = ReverseProxy.start(program, ReverseProxy.documented(program), cluster)) {
            Browser browser = open(proxy.url("https", "/muster/#/nodes"));
            browser.awaitText("The only node serves");
            assertThat(browser.evaluate("document.querySelector('.starting-page') === null")
                            .getAsBoolean())
                    .isTrue();
            assertThat(browser.evaluate("""
                fetch('v1/services/streamed', { headers: { accept: 'text/event-stream' } })
                  .then(({ body }) => body.getReader().read())
                  .then(({ value }) => new TextDecoder().decode(value))\
                """).getAsString()).startsWith("event:" + " snapshot");
            browser.clickAndConfirm(SNAPSHOT);
            browser.awaitText("is durable");
            for (ConsolePages.Page page : ConsolePages.ALL) {
                browser.go(page.address());
                browser.awaitText(page.text());
            }
        }
    }

    @Test
    void consoleNamesTheMissingHeader(TestCluster cluster) throws IOException {
        cluster.awaitReady();
        try (ReverseProxy proxy = nginx("location / { proxy_pass http://10.0.0.1:7442; }", cluster)) {
            Browser browser = open(proxy.url("http", "/#/nodes"));
            browser.awaitText("The only node serves");
            browser.clickAndConfirm(SNAPSHOT);
            browser.awaitText("let the proxy send the Host of the browser");
        }
    }

    @Test
    void pageWithoutItsFilesSaysSo(TestCluster cluster) throws IOException {
        cluster.awaitReady();
        try (ReverseProxy proxy = nginx("location = /muster { proxy_pass http://10.0.0.1:7442/; }", cluster)) {
            open(proxy.url("http", "/muster")).awaitText("the address of this page ends with a slash");
        }
    }

    private static ReverseProxy nginx(String location, TestCluster cluster) throws IOException {
        return ReverseProxy.start("nginx", "server { listen 443; " + location + " }", cluster);
    }

    /** Opens a page when the proxy answers. */
    private static Browser open(String url) {
        Browser browser = BROWSER.get();
        Awaitility.await("the proxy answers").ignoreExceptions().until(() -> {
            browser.open(url);
            return browser.evaluate("location.href").getAsString().equals(url);
        });
        return browser;
    }
}
