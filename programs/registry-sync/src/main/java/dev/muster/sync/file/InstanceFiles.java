// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import dev.muster.client.InstanceKey;
import dev.muster.config.FileProblem;
import dev.muster.config.UnreadableFileException;
import dev.muster.config.Yaml;
import dev.muster.config.document.ProblemCollector;
import dev.muster.config.document.Section;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.ReconcileOption;
import dev.muster.sync.reconcile.Reconciler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;

/** Collects the instances that files declare, and all problems with their file and line. Not thread-safe. */
public final class InstanceFiles {
    private static final String CONTENT = "(expected: the keys owner and instances; 'instances: []' declares none)";

    /**
     * The names of the files that are read from a directory. The suffix .txt is accepted because some editors append
     * it, and the instances of a skipped file would count as removed.
     */
    private static final Pattern FILE_NAME =
            Pattern.compile("[^.].*\\.(ya?ml|json)(\\.txt)?", Pattern.CASE_INSENSITIVE);

    private final String callersNamespace;
    private final Set<Owner> owners = new HashSet<>();
    private final List<ServiceFileInstance> declarations = new ArrayList<>();
    private final Map<InstanceKey, String> places = new HashMap<>();
    private final List<ProblemCollector> problemsOfFiles = new ArrayList<>();
    private final Set<Path> visited = new HashSet<>();
    private final List<Path> passedOver = new ArrayList<>();

    /**
     * Creates an empty collection.
     *
     * @param callersNamespace the namespace that the user has selected. It never applies to files; unless it is the
     *     default namespace, each file has to name its own. An owner spans all namespaces, so a file that followed this
     *     setting would prune the instances that it has declared under another setting
     */
    public InstanceFiles(String callersNamespace) {
        this.callersNamespace = callersNamespace;
    }

    /** Adds a file, or the YAML and JSON files of a folder without its subfolders. */
    public void add(Path place) {
        if (!Files.isDirectory(place)) {
            addFile(place);
            return;
        }
        visited.add(identity(place));
        try (Stream<Path> entries = Files.list(place)) {
            List<Path> files = new ArrayList<>();
            entries.sorted().forEachOrdered(entry -> (hasFileName(entry) ? files : passedOver).add(entry));
            if (files.isEmpty()) {
                problemsOf(place.toString()).add("no file to read in this folder (expected: *.yaml, *.yml or *.json)");
            }
            files.forEach(this::addFile);
        } catch (IOException e) {
            cannotRead(place.toString(), e);
        }
    }

    /** Adds the content of a stream, which the caller closes. */
    public void add(String name, InputStream input) {
        ProblemCollector problems = problemsOf(name);
        try {
            boolean isEmpty = true;
            for (Node root : Yaml.readAll(input)) {
                if (!(root instanceof ScalarNode scalar && scalar.getValue().isEmpty())) {
                    isEmpty = false;
                    addRoot(name, root, problems);
                }
            }
            if (isEmpty) {
                problems.add("empty " + CONTENT);
            }
        } catch (UnreadableFileException e) {
            problems.add(e);
        } catch (IOException e) {
            cannotRead(name, e);
        }
    }

    /** Returns one line for each problem. */
    public List<String> problems() {
        return problemsOfFiles.stream()
                .flatMap(file -> file.lines().stream())
                .distinct()
                .toList();
    }

    /** Returns one line for each entry of a folder that may declare instances, but was not read. */
    public List<String> skipped() {
        return passedOver.stream()
                .filter(entry -> !visited.contains(identity(entry)))
                .filter(SkippedEntries::mayDeclareInstances)
                .map(entry -> "skipped " + entry + ": " + reasonToSkip(entry))
                .distinct()
                .toList();
    }

    /**
     * Returns a reconciler for all declarations that were added.
     *
     * @throws IllegalStateException if there are {@link #problems}
     */
    public Reconciler reconciler(Set<ReconcileOption> modes) {
        if (!problems().isEmpty()) {
            throw new IllegalStateException("the files are faulty: " + problems());
        }
        Set<ReconcileOption> all = new HashSet<>(modes);
        if (!skipped().isEmpty()) {
            all.add(ReconcileOption.INPUT_SKIPPED);
        }
        return new Reconciler(owners, declarations, all);
    }

    private static boolean hasFileName(Path entry) {
        return FILE_NAME.matcher(String.valueOf(entry.getFileName())).matches();
    }

    private static String reasonToSkip(Path entry) {
        if (String.valueOf(entry.getFileName()).startsWith(".")) {
            return "it is hidden";
        }
        return Files.isDirectory(entry) ? "it is a subfolder" : "its name does not end with .yaml, .yml or .json";
    }

    private static Path identity(Path place) {
        return place.toAbsolutePath().normalize();
    }

    private void addFile(Path file) {
        visited.add(identity(file));
        try (InputStream input = Files.newInputStream(file)) {
            add(file.toString(), input);
        } catch (IOException e) {
            cannotRead(file.toString(), e);
        }
    }

    private void addRoot(String name, Node root, ProblemCollector problems) {
        if (!(root instanceof MappingNode mapping)) {
            problems.add(Section.line(root), "not a block " + CONTENT);
            return;
        }
        Section top = new Section(mapping, UnaryOperator.identity(), problems);
        if (top.keys().equals(List.of(Export.DOCUMENTS))) {
            top.forEachSection(Export.DOCUMENTS, document -> addDocument(name, document, problems));
        } else {
            addDocument(name, top, problems);
        }
    }

    private void addDocument(String name, Section top, ProblemCollector problems) {
        Stream.of("owner", "instances")
                .filter(key -> !top.has(key))
                .forEach(key -> top.addProblem(key, "missing " + CONTENT));
        Owner owner = top.get("owner", new Owner(""), Owner::ofFile);
        owners.add(owner);
        String namespace = top.get("namespace", ServiceName.DEFAULT_NAMESPACE, DeclarationReader::namespace);
        top.forEachSection("instances", item -> {
            if (!top.has("namespace") && !item.has("namespace") && !callersNamespace.equals(namespace)) {
                top.addProblem(
                        "namespace",
                        "missing (expected: 'namespace: " + callersNamespace
                                + "' or 'namespace: default'; --namespace and MUSTER_NAMESPACE do not apply to files)");
            }
            new DeclarationReader(item, problems).read(owner, namespace).ifPresent(each -> declare(name, item, each));
        });
        top.reportUnknownKeys();
    }

    private void declare(String name, Section item, ServiceFileInstance declaration) {
        InstanceKey key = declaration.key();
        String first = places.putIfAbsent(key, name + ":" + item.lineOf("id"));
        if (first == null) {
            declarations.add(declaration);
        } else {
            item.addProblem("id", key + " is also in " + first + " (expected: each instance once)");
        }
    }

    private void cannotRead(String name, IOException cause) {
        problemsOf(name).add("cannot be read: " + FileProblem.reason(cause));
    }

    private ProblemCollector problemsOf(String name) {
        ProblemCollector problems = new ProblemCollector(name);
        problemsOfFiles.add(problems);
        return problems;
    }
}
