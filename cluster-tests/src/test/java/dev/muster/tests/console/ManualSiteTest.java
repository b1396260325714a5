// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.ApiDocument;
import dev.muster.support.Child;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The HTML manual in Chromium, from file://. It is built as by {@code .ci/manual}, but with the Javadoc of one library. */
@Tag("system")
@Timeout(180)
final class ManualSiteTest {
    private static final int WIDE = 1_440;
    private static final int PHONE = 360;
    private static final Pattern FROM_ANOTHER_HOST = Pattern.compile(
            "(?:<(?:script|link|img|source|iframe)\\b[^>]*\\b(?:src|srcset|href)=|url\\(|@import )[\"']?(?:https?:)?//");

    @RegisterExtension
    static final BrowserExtension BROWSER = new BrowserExtension();

    @TempDir
    private static Path folder;

    @BeforeAll
    static void build() throws IOException {
        if (python("-c", "import markdown_it, pygments").run().code() != 0) {
            throw Programs.skipped("python3 lacks markdown_it or pygments; .ci/install provides them");
        }
        String openApi = folder.resolve("openapi.json").toString();
        String javadoc = folder.resolve("javadoc").toString();
        String jar = javadoc + ".jar";
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        ApiDocument.main(new String[] {openApi});
        String sources = "../registry-client/src/main/java";
        run(
                "javadoc",
                "-quiet",
                "-Xdoclint:none",
                "-encoding",
                "UTF-8",
                "-cp",
                classPath,
                "-sourcepath",
                sources,
                "-d",
                javadoc,
                "dev.muster.client");
        run("jar", "--create", "--file", jar, "-C", javadoc, ".");
        python("-B", "../.ci/site/build.py", "--openapi", openApi, "--javadoc", "muster-client", jar, site().toString())
                .runOrFail();
    }

    @ParameterizedTest
    @CsvSource({
        "CPU, operating/checklist.html",
        "rollback, operating/upgrade.html",
        "data directory, reference/files-and-ports.html",
        "certificate expired, operating/certificates.html"
    })
    void theRightPageIsAmongTheFirstThreeResults(String query, String page) {
        Browser browser = search(query);

        assertThat(browser.strings(Browser.all("#results a")
                        + ".slice(0, 3).map(link => link.getAttribute('href').split('#')[0])"))
                .contains(page);
    }

    @ParameterizedTest
    @CsvSource({
        "ShedLock production, If a test system uses the same prefix",
        "monotonic clock suspended isHeld, Interface MusterLock",
        "SIGWINCH, muster.gunicorn.hooks",
        "GrantLeaseResponse, Grants a lease"
    })
    void theFirstResultLeadsToThePageOrTheApi(String query, String text) {
        Browser browser = search(query);

        navigate(browser, "document.querySelector('#results a').click()");

        browser.awaitText(text);
    }

    @Test
    void aSearchWithoutAMatchSaysSo() {
        Browser browser = search("xyzzy");

        assertThat(browser.texts("#summary")).containsExactly("Matching pages: 0.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"index.html", "using/java.html", "operating/console.html", "api/http.html"})
    void pagesHaveTheirPicturesAndFitOnAPhone(String page) {
        Browser browser = open(page, PHONE);

        browser.awaitTrue(
                "document.readyState === 'complete' && [...document.images].every(image => image.naturalWidth > 0)");

        assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
                .isLessThanOrEqualTo(PHONE);
    }

    @Test
    void noFileLoadsAnythingFromAnotherHost() throws IOException {
        try (Stream<Path> files = Files.walk(site())) {
            assertThat(files.filter(file -> file.toString().matches(".*\\.(html|css|svg)")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(FROM_ANOTHER_HOST
                                    .matcher(Files.readString(file))
                                    .results())
                            .as(file.toString())
                            .isEmpty());
        }
    }

    /** Begins in a subdirectory, because the form has to find the search page from there, too. */
    private static Browser search(String query) {
        Browser browser = open("using/java.html", WIDE);
        browser.fill("q", query);
        navigate(browser, "document.forms[0].requestSubmit()");
        browser.awaitText("Matching pages");
        return browser;
    }

    /** Runs a script that leads to another page. While the browser changes pages, it can refuse expressions. */
    private static void navigate(Browser browser, String script) {
        browser.evaluate("window.isOld = true; setTimeout(() => " + script + ")");
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() -> browser.evaluate("!window.isOld && document.readyState === 'complete'")
                        .getAsBoolean());
    }

    private static Browser open(String page, int width) {
        Browser browser = BROWSER.get();
        browser.resize(width, 800);
        String url = site().resolve(page).toUri().toString();
        if (browser.evaluate("location.protocol === 'file:'").getAsBoolean()) {
            // Browser#open goes through about:blank, and that detour can hang between two local files.
            navigate(browser, "location.assign('" + url + "')");
        } else {
            browser.open(url);
        }
        browser.awaitText("APIs");
        return browser;
    }

    private static Path site() {
        return folder.resolve("manual");
    }

    /** The libraries of other test programs can include that of another Python. */
    private static Child.Builder python(String... arguments) {
        List<String> command = new ArrayList<>(List.of("env", "--unset=LD_LIBRARY_PATH", "python3"));
        command.addAll(List.of(arguments));
        return Child.of(command);
    }

    private static void run(String tool, String... arguments) {
        assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments))
                .as(tool)
                .isZero();
    }
}
