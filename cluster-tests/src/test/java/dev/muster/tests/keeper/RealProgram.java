// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import dev.muster.testing.Programs;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The servers in which the application {@code dev.muster.leaking} runs as a unit. */
enum RealProgram {
    /** Spring Boot with its embedded server. */
    SPRING,
    /** Debian's Tomcat, with its start script and its configuration. */
    TOMCAT;

    private static final Path BUILD = Path.of("../integrations/tests/bridge-spring/3/target")
            .toAbsolutePath()
            .normalize();
    private static final Path EXAMPLE = Path.of("../deploy/src/main/dist/conf/keeper/orders-1.yaml.example");
    private static final String PACKAGE = "dev/muster/leaking";

    /** The jars of a web application. The module also has clients of registries, which would start by themselves. */
    private static final Pattern WEB_JARS = Pattern.compile(
            "/(springframework/(boot|spring-\\w+)|tomcat|logback|slf4j|micrometer|jackson|jakarta/annotation)/");

    /** Writes a manifest with {@code port: auto}, the probes of the example manifest, and further lines. */
    void define(KeptUnit unit, String service, int jdk, String jvmOptions, String further) throws IOException {

        String options = unit.mark() + " -XX:TieredStopAtLevel=1 " + jvmOptions;
        String process = switch (this) {
            case SPRING -> spring(Programs.jdk(jdk), options, unit.host().folder());
            case TOMCAT ->
                tomcat(Programs.jdk(jdk), options, unit.host().folder().resolve("tomcat"));
        };
        String register = "register: {service: " + service + ", endpoints: {http: {host: 127.0.0.1, port: auto}}}";
        unit.host()
                .manifest(
                        unit.name(), String.join("\n", process, register, example("ready"), example("alive"), further));
    }

    /** Returns the line of the example manifest with this key. */
    static String example(String key) throws IOException {
        return Files.readAllLines(EXAMPLE).stream()
                .filter(line -> line.startsWith(key + ":"))
                .findFirst()
                .orElseThrow()
                .replace("${host}", "127.0.0.1");
    }

    /** Returns the jars that the application needs in Spring Boot. */
    static List<Path> springJars() throws IOException {
        return Stream.of(Files.readString(classes().resolveSibling("run.classpath"))
                        .strip()
                        .split(File.pathSeparator, -1))
                .filter(WEB_JARS.asPredicate())
                .map(Path::of)
                .toList();
    }

    /** Returns the classes of the application. Skips the test if they are missing. */
    static Path classes() {
        Path classes = BUILD.resolve("classes");
        if (!Files.isDirectory(classes.resolve(PACKAGE))) {
            throw Programs.skipped("the application is not built; use the profile applications");
        }
        return classes;
    }

    private static String spring(Path jdk, String options, Path folder) throws IOException {
        // Links keep the command line short.
        Path jars = Files.createTempDirectory(folder, "lib");
        for (Path jar : springJars()) {
            Files.createSymbolicLink(jars.resolve(jar.getFileName()), jar);
        }
        return """
                argv: ['%s/bin/java', %s, '-Djava.io.tmpdir=%s', -cp, '%s/classes:%s/*',
                  dev.muster.leaking.OrdersApplication, --server.address=127.0.0.1, '--server.port=${port.http}']
                """.formatted(jdk, options.replace(" ", ", "), folder, BUILD, jars);
    }

    /** Creates a CATALINA_BASE with the application, and returns the start script. */
    static Path installTomcat(Path base, String address) throws IOException {
        Path script = Programs.find("catalina.sh").toRealPath();
        Path configuration = script.getParent().resolveSibling("etc");
        if (!Files.isDirectory(configuration)) {
            throw Programs.skipped("there is no " + configuration + "; install Debian's package tomcat10");
        }
        copy(configuration, base.resolve("conf"));
        copy(
                classes().resolve(PACKAGE),
                base.resolve("webapps/ROOT/WEB-INF/classes").resolve(PACKAGE));
        Files.createDirectories(base.resolve("temp"));
        Path server = base.resolve("conf/server.xml");
        Files.writeString(
                server,
                Files.readString(server).replace("port=\"8080\"", "address=\"" + address + "\" port=\"${http.port}\""));
        return script;
    }

    private static String tomcat(Path jdk, String options, Path base) throws IOException {
        Path script = installTomcat(base, "127.0.0.1");
        return """
                argv: ['%s', run]
                environment: {JAVA_HOME: '%s', CATALINA_BASE: '%s', CATALINA_OPTS: '%s -Dhttp.port=${port.http}'}
                """.formatted(script, jdk, base, options);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }
}
