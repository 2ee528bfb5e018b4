/** @module Lists the themes, and the kinds that no theme generates. */
import { accessThemes } from "./access.ts";
import { bootThemes } from "./boot.ts";
import { containerThemes } from "./containers.ts";
import { databaseThemes } from "./databases.ts";
import { fileThemes } from "./files.ts";
import { systemThemes } from "./system.ts";
import type { Theme } from "./theme.ts";

/** All themes. */
export const themes: readonly Theme[] = [
  ...fileThemes,
  ...accessThemes,
  ...systemThemes,
  ...databaseThemes,
  ...containerThemes,
  ...bootThemes,
];

/** The kinds that stories do not use, with the reason for each. */
export const omittedKinds: Readonly<Record<string, string>> = {
  ansible: "A role removes and restores nothing. test/e2e/kinds/ansible.test.ts covers it.",
  compose: "Stories run on Debian 12, which has only Compose 1. test/e2e/kinds/compose.test.ts covers it.",
  firewall_rules:
    "A host has only one list, so test/e2e/kinds/firewall.test.ts covers its edits with each backend.",
  package_upgrade:
    "Its result depends on when new versions appear, and cannot be undone. The lab tests of upgrades cover it.",
  release_directory:
    "It never changes or removes a complete release. test/e2e/circuits/release.test.ts covers it.",
  release_retention:
    "Its result depends on the order of earlier applies. test/e2e/circuits/release.test.ts covers it.",
  selinux: "It cannot change anything without SELinux in the kernel, so test/vm/selinux.test.ts covers it.",
  ...Object.fromEntries(
    ["find", "getent", "query", "read_file", "stat"].map((kind) => [
      kind,
      "It only reads the host, so a snapshot cannot check it. test/e2e/kinds/reads.test.ts covers it.",
    ]),
  ),
};
