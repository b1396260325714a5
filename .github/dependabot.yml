# SPDX-License-Identifier: Apache-2.0
# Proposes updates of dependencies. The clients for Python and Node.js have none.
# The versions in .ci/install and the scripts of the console are updated by hand.
version: 2

updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    # These programs test certain versions, many of them old ones.
    exclude-paths:
      - integrations/tests/**
    # A dependency belongs to the first group that matches.
    groups:
      # Alone, because Muster depends on its internals.
      ratis:
        patterns: ["org.apache.ratis:*"]
      transport:
        patterns: ["io.grpc:*", "io.netty:*", "com.google.protobuf:*"]
      others:
        patterns: ["*"]
        update-types: [minor, patch]
    ignore:
      # pom.xml says why these two stay behind.
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.google.protobuf:protoc
      # A newer version of these would raise what the integrations require of an application.
      - dependency-name: "org.springframework*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "net.javacrumbs.shedlock:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
