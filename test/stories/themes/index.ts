/** @module Lists the themes, and the kinds that no theme generates. */
import { accessThemes } from "./access.ts";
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
];

const needsKernel = "It needs its own kernel, so the tests in test/vm cover it.";

/** The kinds that stories do not use, with the reason for each. */
export const omittedKinds: Readonly<Record<string, string>> = {
  apparmor_profile: needsKernel,
  kernel_module: needsKernel,
  lvm: needsKernel,
  selinux: needsKernel,
  swap: needsKernel,
  snap: "snapd needs access to the Snap Store.",
  reboot: "It manages no object, and a reboot would stop the servers of a theme.",
};
