// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.bundle;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces secrets. If it is uncertain where a secret ends, more is replaced rather than less. Pure functions.
 *
 * <p>All repetitions are possessive or of single characters, and those that begin at many places are short. Long texts therefore
 * need neither much time nor a deep stack.
 */
final class SecretRedactor {
    static final String REMOVED = "[removed]";

    private static final String SECRET_WORD =
            "(?i:passw(?:or)?d|passphrase|passcode|pwd|secret|credential|token|authorization|cookie)";
    /** Matches "key", "keys" and "pass", but not as the start of a longer word such as "keyspace". */
    private static final String KEY_WORD = "(?i:keys?|pass)(?![a-z])";

    private static final Pattern SECRET_NAME = Pattern.compile(SECRET_WORD + "|" + KEY_WORD);

    private static final Pattern PRIVATE_KEY =
            Pattern.compile("-----BEGIN [A-Z0-9 ]{0,20}PRIVATE KEY[A-Z ]{0,10}-----[\\s\\S]*?"
                    + "(?:-----END [A-Z0-9 ]{0,20}PRIVATE KEY[A-Z ]{0,10}-----|\\z)");
    /** The end of a key whose beginning was cut off. */
    private static final Pattern END_OF_PRIVATE_KEY =
            Pattern.compile("\\A[\\s\\S]*-----END [A-Z0-9 ]{0,20}PRIVATE KEY[A-Z ]{0,10}-----");

    private static final Pattern MUSTER_NAME = Pattern.compile("muster_[A-Za-z0-9_-]{16,}+");

    private static final Pattern WEB_TOKEN = Pattern.compile("\\beyJ[A-Za-z0-9_-]{8,}+(?:\\.[A-Za-z0-9_-]*+){1,4}");
    private static final Pattern SCHEME_AND_TOKEN =
            Pattern.compile("\\b(?i:(bearer|basic))\\s++[A-Za-z0-9+/._~=-]{8,}+");
    private static final Pattern AFTER_SCHEME = Pattern.compile("://[^\\s\"'<>]++");
    /** An option, and its value as the next word. */
    private static final Pattern OPTION = Pattern.compile("(?<=(?:^|[\\s\"'\\[,])--?[\\w.-]{0,40})((?:" + SECRET_WORD
            + "|" + KEY_WORD + ")[\\w-]{0,60}+[\"']?+,?+\\s++)\\S++");

    /** Matches a secret's name and value up to the end of the line, because the value may contain spaces and quotes. */
    private static final Pattern SECRET_VALUE =
            Pattern.compile("(" + SECRET_WORD + "[\\w.-]{0,60}+[\"'\\]\\\\]*+\\s*+(?:=>|[:=]))\\s*+[^\\r\\n]++");

    private static final Pattern KEY_VALUE = Pattern.compile(
            "(" + KEY_WORD + "[\\w-]{0,60}+[\"'\\]\\\\]*+)(?:=[^\\s\"'\\\\>]\\S*+|\\s*+(?:=>|[:=])[^\\r\\n]++)");

    /**
     * Matches a log line in which a keeper up to release 0.6.0 refuses a manifest's command that was written as one string. Such a
     * line quotes the command with its arguments, which may be secrets.
     */
    private static final Pattern REFUSED_COMMAND =
            Pattern.compile("(?m)^[^\\r\\n]*(?= \\(expected: (?:the absolute path of a |\\[/path/to/)program)");

    private static final Pattern ARGUMENTS = Pattern.compile("(\\b(?:argv|before|stop|reload|check|exec): \\S++) .*+");

    private SecretRedactor() {}

    /** Returns whether a value with this name is a secret. */
    static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).find();
    }

    /** Returns the text without the secrets in it. */
    static String removeFrom(String text) {
        String safe = PRIVATE_KEY.matcher(text).replaceAll(REMOVED);
        safe = END_OF_PRIVATE_KEY.matcher(safe).replaceAll(REMOVED);
        safe = MUSTER_NAME.matcher(safe).replaceAll(name -> isToken(name.group()) ? REMOVED : name.group());
        safe = REFUSED_COMMAND
                .matcher(safe)
                .replaceAll(line -> Matcher.quoteReplacement(withoutArguments(line.group())));
        safe = WEB_TOKEN.matcher(safe).replaceAll(REMOVED);
        safe = AFTER_SCHEME.matcher(safe).replaceAll(url -> Matcher.quoteReplacement(withoutUser(url.group())));
        safe = SECRET_VALUE.matcher(safe).replaceAll("$1 " + REMOVED);
        safe = KEY_VALUE.matcher(safe).replaceAll("$1=" + REMOVED);
        safe = OPTION.matcher(safe).replaceAll("$1" + REMOVED);
        return SCHEME_AND_TOKEN.matcher(safe).replaceAll("$1 " + REMOVED);
    }

    /** Distinguishes a token from a metric name. Both have the same prefix, but metric names have no uppercase letters. */
    private static boolean isToken(String name) {
        return name.chars().anyMatch(Character::isUpperCase);
    }

    private static String withoutArguments(String line) {
        return ARGUMENTS.matcher(line).replaceFirst("$1 " + REMOVED);
    }

    /** Redacts the user info of a URL up to the last {@code @}, because a password can contain that character. */
    private static String withoutUser(String url) {
        int end = url.lastIndexOf('@');
        return end < 0 ? url : "://" + REMOVED + url.substring(end);
    }

    /** Returns a copy without the secrets in it. Values whose name tells that they are secrets are replaced completely. */
    static JsonElement removeFrom(JsonElement element) {
        if (element instanceof JsonObject object) {
            JsonObject safe = new JsonObject();
            object.entrySet()
                    .forEach(entry -> safe.add(
                            removeFrom(entry.getKey()),
                            isSecret(entry.getKey()) ? new JsonPrimitive(REMOVED) : removeFrom(entry.getValue())));
            return safe;
        }
        if (element instanceof JsonArray array) {
            JsonArray safe = new JsonArray();
            boolean isValueOfOption = false;
            for (JsonElement item : array) {
                boolean isText = item instanceof JsonPrimitive primitive && primitive.isString();
                safe.add(isValueOfOption && isText ? new JsonPrimitive(REMOVED) : removeFrom(item));
                isValueOfOption = isText && isSecretOption(item.getAsString());
            }
            return safe;
        }
        return element instanceof JsonPrimitive primitive && primitive.isString()
                ? new JsonPrimitive(removeFrom(primitive.getAsString()))
                : element;
    }

    /** Returns whether the next argument is a secret: {@code --password}, and {@code -u} of curl. */
    private static boolean isSecretOption(String argument) {
        return argument.startsWith("-")
                && argument.indexOf('=') < 0
                && (isSecret(argument) || argument.equals("-u") || argument.equals("--user"));
    }
}
