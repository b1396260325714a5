// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.muster.support.PackageRules;

@AnalyzeClasses(packages = "dev.muster.bridge", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
    @ArchTest
    static final ArchRule bridgesDoNotKnowEachOther =
            slices().matching("dev.muster.bridge.(*)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule packagesHaveNoCycles = PackageRules.haveNoCycles();

    @ArchTest
    static final ArchRule bridgesDoNotKnowTheNode =
            noClasses().should().dependOnClassesThat().resideInAPackage("dev.muster.server..");

    @ArchTest
    static final ArchRule onlyDnsAndItsThreadsUseNetty = noClasses()
            .that()
            .resideOutsideOfPackage("dev.muster.bridge.dns..")
            .and()
            .doNotBelongToAnyOf(IoThreads.class)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");
}
