// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.RaisedValueException;
import dev.muster.config.TextFile;
import dev.muster.config.UnreadableFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of all settings as text, each with its origin. The sources add their values in descending order of
 * precedence; the first value of a setting wins. An invalid value is recorded as a problem once. Confined to one
 * thread.
 */
public final class Settings {
    /**
     * The environment variable for {@link SettingKeys#CONFIG}. It is repeated here as a constant, so that a program without a
     * configuration file does not have to load the definitions of all settings.
     */
    static final String FILE_VARIABLE = "MUSTER_CONFIG";

    private static final String DEFAULT_FILE = "/etc/muster/muster.yaml";

    private final Map<String, Setting> settings = new HashMap<>();
    private final Set<String> invalid = new HashSet<>();
    private final SettingProblems problems = new SettingProblems();
    private final List<String> warnings = new ArrayList<>();

    Settings() {}

    /**
     * Reads the settings of a node that starts.
     *
     * @param arguments the command line after {@code muster server}
     * @param environment the environment variables; only {@code MUSTER_*} and {@code HOME} are used
     * @throws ConfigException if the configuration file cannot be read; {@link #throwIfInvalid} reports all other problems
     */
    public static Settings read(List<String> arguments, Map<String, String> environment) {
        Settings settings = ofFlags(arguments);
        settings.addMissing(EnvironmentReader.read(environment, settings.problems, settings.warnings));
        settings.optional(SettingKeys.CONFIG)
                .filter(file -> settings.usable(SettingKeys.CONFIG))
                .ifPresent(settings::addFile);
        settings.complete(environment);
        return settings;
    }

    /** Reads only the command line. */
    static Settings ofFlags(List<String> arguments) {
        Settings settings = new Settings();
        settings.addMissing(FlagReader.read(arguments, settings.problems));
        return settings;
    }

    /**
     * Reads the settings of a node for another program on its host. Validates only the values that the program asks for. Unknown keys are
     * ignored, because the node may be of another release, and reports them itself.
     */
    public static Settings ofNodeWith(Path file, Map<String, String> environment) throws UnreadableFileException {
        SettingProblems ignored = new SettingProblems();
        List<Setting> inFile = YamlReader.read(file, TextFile.read(file), ignored);
        Settings settings = new Settings();
        settings.addMissing(EnvironmentReader.read(environment, ignored, new ArrayList<>()));
        settings.addMissing(inFile);
        settings.complete(environment);
        return settings;
    }

    /** Returns where other programs look for the configuration file of the node on their host. It may be missing. */
    public static Path fileOnThisHost(Map<String, String> environment) {
        String named = environment.getOrDefault(FILE_VARIABLE, "");
        return Path.of(named.isEmpty() ? DEFAULT_FILE : named);
    }

    private void addFile(Path file) {
        try {
            addMissing(YamlReader.read(file, TextFile.read(file), problems));
        } catch (UnreadableFileException e) {
            problems.add(
                    "config: " + file + ": " + e.getMessage(),
                    file.getFileName() + (e.line() == 0 ? "" : ":" + e.line()));
            // Fail now. Otherwise all required settings, which the unreadable file may contain, would be reported as
            // missing.
            problems.throwIfAny();
        }
    }

    /** Adds the defaults, and makes the path of the data folder absolute. */
    void complete(Map<String, String> environment) {
        addDefaults();
        new DataPath(Path.of("").toAbsolutePath(), environment.get("HOME")).resolve(this);
    }

    /** Adds the values of the next source. Ignores settings that already have a value. */
    public void addMissing(List<Setting> values) {
        values.forEach(setting -> settings.putIfAbsent(setting.key(), setting));
    }

    /** Replaces the value of a setting. */
    void replace(Setting setting) {
        settings.put(setting.key(), setting);
    }

    /** Adds the default of every setting that has one and has no value yet. */
    private void addDefaults() {
        for (SettingKey<?> key : SettingKeys.ALL) {
            String fallback = key.fallback();
            if (fallback != null) {
                addMissing(List.of(new Setting(key.name(), fallback, "default")));
            }
        }
    }

    /** The value of the setting as text; null if it has none. */
    @Nullable
    Setting find(SettingKey<?> key) {
        return settings.get(key.name());
    }

    /**
     * Parses the value of a setting. If the value is missing or invalid, records a problem and returns the example
     * value, so that the validation can continue. Call {@link #throwIfInvalid} before the values are used.
     */
    public <T> T get(SettingKey<T> key) {
        Setting setting = find(key);
        if (setting == null) {
            String expected = key.meaning() + ", for instance " + key.example();
            return recordProblem(
                    key, key.name() + ": missing (expected: " + expected + ")", key.flag() + " or " + key.variable());
        }
        try {
            return key.parser().apply(setting.text());
        } catch (RaisedValueException e) {
            warnings.add(key.name() + ": " + e.warning(setting.text()) + " [" + setting.origin() + "]");
            replace(new Setting(key.name(), e.limit(), setting.origin()));
            return key.parser().apply(e.limit());
        } catch (IllegalArgumentException e) {
            String problem = key.name() + ": " + setting.text() + " (expected: " + e.getMessage() + ")";
            return recordProblem(key, problem, setting.origin());
        }
    }

    /** Like {@link #get}, but a missing value is no problem. */
    public <T> Optional<T> optional(SettingKey<T> key) {
        return find(key) == null ? Optional.empty() : Optional.of(get(key));
    }

    /** Whether none of these settings has a problem so far. Call this after {@link #get}. */
    public boolean usable(SettingKey<?>... keys) {
        for (SettingKey<?> key : keys) {
            if (invalid.contains(key.name())) {
                return false;
            }
        }
        return true;
    }

    /** Records that the value of a setting contradicts other settings. */
    public void refuse(SettingKey<?> key, String expected) {
        Setting setting = find(key);
        String text = setting == null ? "missing" : setting.text();
        problems.add(
                key.name() + ": " + text + " (expected: " + expected + ")",
                setting == null ? key.flag() : setting.origin());
        invalid.add(key.name());
    }

    /** Records a value that is allowed but probably a mistake. */
    public void warn(String warning) {
        warnings.add(warning);
    }

    /** All warnings so far, one line each. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Throws a {@link ConfigException} with all problems so far, if there are any. */
    public void throwIfInvalid() {
        problems.throwIfAny();
    }

    /** All values, in the order of {@link SettingKeys#ALL}. */
    public List<Setting> all() {
        return SettingKeys.ALL.stream()
                .flatMap(key -> Stream.ofNullable(settings.get(key.name())))
                .toList();
    }

    private <T> T recordProblem(SettingKey<T> key, String problem, String origin) {
        if (invalid.add(key.name())) {
            problems.add(problem, origin);
        }
        return key.parser().apply(key.example());
    }
}
