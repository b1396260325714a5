// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.all;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.lang.AbstractClassesTransformer;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ClassesTransformer;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** Architecture rules for the packages of any module. Stateless. */
public final class PackageRules {
    private static final int MAX_USED_PACKAGES = 8;

    private static final ClassesTransformer<JavaPackage> PACKAGES = new AbstractClassesTransformer<>("packages") {
        @Override
        public Iterable<JavaPackage> doTransform(JavaClasses classes) {
            return classes.stream().map(JavaClass::getPackage).distinct().toList();
        }
    };

    private PackageRules() {}

    /** No package depends on itself through other packages. */
    public static ArchRule haveNoCycles() {
        return slices().matching("dev.muster.(**)").should().beFreeOfCycles();
    }

    /** Each package has a {@code package-info} with {@link NullMarked}. */
    public static ArchRule areNullMarked() {
        return all(PACKAGES).should(new ArchCondition<>("have a package-info with @NullMarked") {
            @Override
            public void check(JavaPackage each, ConditionEvents events) {
                if (!each.isAnnotatedWith(NullMarked.class)) {
                    events.add(SimpleConditionEvent.violated(each, each.getName() + " has none"));
                }
            }
        });
    }

    /** Each package below the root uses few of the others. The root composes them, and may use all. Each of {@code groups} counts as one with its subpackages. */
    public static ArchRule useFewOthersBelow(String root, String... groups) {
        Function<JavaPackage, String> groupOf = each -> Stream.of(groups)
                .filter(group -> each.getName().startsWith(group + "."))
                .findFirst()
                .orElse(each.getName());
        DescribedPredicate<JavaPackage> below = DescribedPredicate.describe(
                "are below " + root, each -> each.getName().startsWith(root + "."));
        return all(PACKAGES).that(below).should(new ArchCondition<>("use at most " + MAX_USED_PACKAGES + " others") {
            @Override
            public void check(JavaPackage each, ConditionEvents events) {
                List<String> used = each.getPackageDependenciesFromThisPackage().stream()
                        .filter(below)
                        .map(groupOf)
                        .filter(name -> !name.equals(groupOf.apply(each)))
                        .distinct()
                        .sorted()
                        .toList();
                if (used.size() > MAX_USED_PACKAGES) {
                    events.add(SimpleConditionEvent.violated(each, each.getName() + " uses " + used));
                }
            }
        });
    }
}
