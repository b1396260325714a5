// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The web servers among the manifests of the distribution. Only their paths and their version are replaced. */
enum Example {
    SPRING_BOOT("spring-boot", "orders"),
    TOMCAT("tomcat", "shop"),
    GUNICORN("gunicorn", "reports"),
    NODEJS("nodejs", "web");

    private final String file;
    private final String service;

    Example(String file, String service) {
        this.file = file;
        this.service = service;
    }

    static String text(String file) throws IOException {
        return Files.readString(Path.of("../deploy/src/main/dist/conf/keeper", file + ".yaml.example"));
    }

    String service() {
        return service;
    }

    /** Installs a version, and returns its manifest. Skips the test if the program is missing. */
    String install(Versions versions, String version) throws IOException {
        Path folder = versions.folder(version);
        String manifest = text(file)
                .replace("version: 1.0.0", "version: " + version)
                .replace("/opt/" + service + "/1.0.0", folder.toString());
        return switch (this) {
            case SPRING_BOOT -> manifest.replace("/usr/bin/java", spring(folder).toString());
            case TOMCAT ->
                manifest.replace(
                        "/usr/share/tomcat10/bin/catalina.sh",
                        RealProgram.installTomcat(folder, "${http.address}").toString());
            case GUNICORN ->
                manifest.replace("/etc/reports/secrets.env", gunicorn(folder).toString());
            case NODEJS -> manifest.replace("/usr/bin/npm", node(folder).toString());
        };
    }

    /** Returns a file of a version without which the program exits. */
    String essentialFile() {
        return switch (this) {
            case SPRING_BOOT -> "orders.jar";
            case TOMCAT -> "conf/server.xml";
            case GUNICORN -> "app.py";
            case NODEJS -> "server.mjs";
        };
    }

    /** Returns a {@code java} that starts with little processor time. */
    private static Path spring(Path folder) throws IOException {
        Manifest jar = new Manifest();
        jar.getMainAttributes().putValue("Manifest-Version", "1.0");
        jar.getMainAttributes().putValue("Main-Class", "dev.muster.leaking.OrdersApplication");
        jar.getMainAttributes()
                .putValue(
                        "Class-Path",
                        Stream.concat(Stream.of(RealProgram.classes()), RealProgram.springJars().stream())
                                .map(entry -> entry.toUri().toString())
                                .collect(Collectors.joining(" ")));
        new JarOutputStream(Files.newOutputStream(folder.resolve("orders.jar")), jar).close();
        return script(
                folder.resolve("java"),
                "'%s/bin/java' -XX:TieredStopAtLevel=1 '-Djava.io.tmpdir=%s'"
                        .formatted(System.getProperty("java.home"), folder));
    }

    /** Returns the file of variables. */
    private static Path gunicorn(Path folder) throws IOException {
        script(folder.resolve("venv/bin/gunicorn"), "'" + Programs.find("gunicorn") + "'");
        Files.copy(Versions.SOURCES.resolve("app.py"), folder.resolve("app.py"));
        return Files.writeString(Files.createTempFile(folder, "secrets", ".env"), "export SECRET_KEY='of the test'\n");
    }

    private static Path node(Path folder) throws IOException {
        Files.copy(Versions.SOURCES.resolve("server.mjs"), folder.resolve("server.mjs"));
        Files.writeString(folder.resolve("package.json"), "{\"scripts\": {\"start\": \"node server.mjs\"}}");
        Files.writeString(folder.resolve(".npmrc"), "cache=" + folder.resolve("cache"));
        return Programs.find("npm");
    }

    private static Path script(Path file, String command) throws IOException {
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\nexec " + command + " \"$@\"\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}
