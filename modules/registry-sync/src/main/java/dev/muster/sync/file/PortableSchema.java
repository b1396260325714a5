// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.file;

import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Makes a writer quote each text that YAML 1.2 or a tool of YAML 1.1, such as Ansible or Helm, would read as something else. The writer
 * quotes a text if its schema resolves it to any other tag. Not for reading. Immutable.
 */
final class PortableSchema extends CoreSchema {
    /** Somewhat more than the types of YAML 1.1, because its tools differ. None of them takes an IPv4 address for a number. */
    private static final Pattern TYPED_IN_YAML_1_1 = Pattern.compile(
            String.join(
                    "|",
                    "y|n|yes|no|on|off|true|false|null",
                    // Numbers, also with separators and of base 60.
                    "[-+]?0[box][0-9a-f_,]+",
                    "[-+]?[0-9][0-9_,:]*+(\\.[0-9_]*+)?(e[-+]?[0-9_]+)?",
                    "[-+]?\\.([0-9_]++(e[-+]?[0-9]+)?|inf|nan)",
                    // Dates and times.
                    "-?[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t ].*)?",
                    // The key of a default value, and the symbols of Ruby.
                    "=|:.+"),
            Pattern.CASE_INSENSITIVE);

    /** The serializer asks for the resolver twice for each scalar, and {@link CoreSchema} builds a new one each time. */
    private final ScalarResolver core = super.getScalarResolver();

    @Override
    public ScalarResolver getScalarResolver() {
        return (value, implicit) -> {
            Tag tag = core.resolve(value, implicit);
            return implicit
                            && tag.equals(Tag.STR)
                            && TYPED_IN_YAML_1_1.matcher(value).matches()
                    ? Tag.BOOL
                    : tag;
        };
    }
}
