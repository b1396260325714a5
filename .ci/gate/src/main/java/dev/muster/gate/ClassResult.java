// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * What Surefire reports about one class.
 *
 * @param module the folder of the Maven module
 * @param name the name of the class with its package
 * @param methods the method of each test case
 * @param failures a line for each test that has failed
 * @param skips a line for each test that was skipped
 * @param hasVerdict whether a checker has found a broken guarantee
 */
record ClassResult(
        String module,
        String name,
        List<String> methods,
        double seconds,
        List<String> failures,
        List<String> skips,
        boolean hasVerdict) {
    private static final Pattern VERDICT = Pattern.compile("\\bdev\\.muster\\.[\\w.]+\\.Verdict\\b");
    private static final int MAX_MESSAGE_CHARS = 300;

    /** Reads a file {@code TEST-*.xml}. */
    static ClassResult read(String module, Path report) throws IOException {
        Element suite;
        try {
            suite = DocumentBuilderFactory.newInstance()
                    .newDocumentBuilder()
                    .parse(report.toFile())
                    .getDocumentElement();
        } catch (SAXException | ParserConfigurationException e) {
            throw new IOException(report + " is no report of Surefire", e);
        }
        List<Element> failures = elements(suite, "failure", "error");
        return new ClassResult(
                module,
                suite.getAttribute("name").replaceFirst("\\$.*", ""),
                elements(suite, "testcase").stream()
                        .map(test -> test.getAttribute("name").replaceFirst("(?s)\\W.*", ""))
                        .toList(),
                Double.parseDouble(suite.getAttribute("time").replace(",", "")),
                failures.stream().map(ClassResult::describe).toList(),
                elements(suite, "skipped").stream().map(ClassResult::describe).toList(),
                failures.stream()
                        .anyMatch(failure ->
                                VERDICT.matcher(failure.getTextContent()).find()));
    }

    boolean passed() {
        return !methods.isEmpty() && failures.isEmpty() && skips.isEmpty();
    }

    boolean has(TestCase test) {
        return isClassOf(test) && (test.method().equals(TestCase.ALL) || methods.contains(test.method()));
    }

    /** A class that fails or is skipped as a whole does not report its methods. */
    boolean accountsFor(TestCase test) {
        return has(test) || (isClassOf(test) && !passed());
    }

    private boolean isClassOf(TestCase test) {
        return name.equals(test.className()) && module.equals(test.module()) && !methods.isEmpty();
    }

    String simpleName() {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static String describe(Element outcome) {
        String message = outcome.hasAttribute("message") ? outcome.getAttribute("message") : outcome.getTextContent();
        String line = message.strip().replaceAll("\\s+", " ");
        return ((Element) outcome.getParentNode()).getAttribute("name") + ": "
                + line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARS));
    }

    private static List<Element> elements(Element parent, String... names) {
        List<Element> elements = new ArrayList<>();
        for (String name : names) {
            NodeList found = parent.getElementsByTagName(name);
            for (int i = 0; i < found.getLength(); i++) {
                elements.add((Element) found.item(i));
            }
        }
        return elements;
    }
}
