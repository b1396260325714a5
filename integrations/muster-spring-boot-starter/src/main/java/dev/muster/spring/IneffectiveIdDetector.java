// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.data.mapping.context.MappingContext;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Reports each {@code @MusterId} that has no effect, by searching the classes that JPA or Spring Data map. Such a mistake would go
 * unnoticed: Hibernate ignores the annotation on anything but an id, and Spring Data never reads it. Creates no bean, and scans no
 * class path.
 */
final class IneffectiveIdDetector implements ApplicationListener<ApplicationStartedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(IneffectiveIdDetector.class);
    private static final String ANNOTATION = "dev.muster.spring.jpa.MusterId";

    private final ApplicationContext context;
    private final IdReport report;

    IneffectiveIdDetector(ApplicationContext context, IdReport report) {
        this.context = context;
        this.report = report;
    }

    @Override
    public void onApplicationEvent(ApplicationStartedEvent event) {
        if (!context.equals(event.getApplicationContext())) {
            return;
        }
        try {
            report.checkRead(
                    annotatedMembers(mappedTypes(event.getApplicationContext().getBeanFactory())));
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("the entities could not be searched for a @MusterId without effect: {}", e.toString());
        }
    }

    private static Set<Class<?>> mappedTypes(ConfigurableListableBeanFactory beans) {
        Set<Class<?>> types = new LinkedHashSet<>();
        if (isPresent("jakarta.persistence.EntityManagerFactory")) {
            Jpa.addTypes(beans, types);
        }
        if (isPresent("org.springframework.data.mapping.context.MappingContext")) {
            SpringData.addTypes(beans, types);
        }
        return types;
    }

    private static List<Member> annotatedMembers(Set<Class<?>> types) {
        List<Member> members = new ArrayList<>();
        for (Class<?> type : types) {
            ReflectionUtils.doWithFields(type, members::add, IneffectiveIdDetector::isAnnotated);
            ReflectionUtils.doWithMethods(type, members::add, IneffectiveIdDetector::isAnnotated);
        }
        return members;
    }

    private static boolean isAnnotated(AnnotatedElement member) {
        return Arrays.stream(member.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals(ANNOTATION));
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, IneffectiveIdDetector.class.getClassLoader());
    }

    private static <T> List<T> existing(ConfigurableListableBeanFactory beans, Class<T> type) {
        return Arrays.stream(beans.getBeanNamesForType(type, false, false))
                .filter(beans::containsSingleton)
                .map(name -> beans.getBean(name, type))
                .toList();
    }

    /** The code that needs JPA. It is a separate class, so that it is loaded only if JPA is present. */
    private static final class Jpa {
        static void addTypes(ConfigurableListableBeanFactory beans, Set<Class<?>> types) {
            for (EntityManagerFactory factory : existing(beans, EntityManagerFactory.class)) {
                factory.getMetamodel().getEntities().stream()
                        .map(entity -> entity.getJavaType())
                        .filter(type -> type != null)
                        .forEach(types::add);
            }
        }
    }

    /** The code that needs Spring Data. It is a separate class, so that it is loaded only if Spring Data is present. */
    private static final class SpringData {
        static void addTypes(ConfigurableListableBeanFactory beans, Set<Class<?>> types) {
            for (MappingContext<?, ?> mapping : existing(beans, MappingContext.class)) {
                mapping.getPersistentEntities().forEach(entity -> types.add(entity.getType()));
            }
        }
    }
}
