/** @module Lists the guards of all objects that logins and the boot depend on. */

import { authorizedKeysGuard } from "./authorized-keys.ts";
import { fstabGuard } from "./fstab.ts";
import type { Guard } from "./guard.ts";
import { loginAccountGuard } from "./login-account.ts";
import { loginPolicyGuard } from "./login-policy.ts";
import { networkGuards } from "./network.ts";
import { sshServiceGuard } from "./ssh-service.ts";
import { sshdGuard } from "./sshd.ts";
import { startupGuards } from "./startup.ts";
import { sudoersGuard } from "./sudoers.ts";

/** All guards, in the order in which their findings are reported. */
export const allGuards: readonly Guard[] = [
  loginAccountGuard,
  sshdGuard,
  sshServiceGuard,
  authorizedKeysGuard,
  sudoersGuard,
  loginPolicyGuard,
  fstabGuard,
  ...networkGuards,
  ...startupGuards,
];

export { changesLoginKeyLines } from "./authorized-keys.ts";
export {
  type Guard,
  type GuardedPaths,
  type GuardFinding,
  hasChanged,
  type InspectedChange,
} from "./guard.ts";
export { buildGuardDefinitions, buildInspection } from "./inspection.ts";
export { replacesHostKey } from "./sshd.ts";
export { buildSshdRestart, buildSshdRestartUndo, listSshPorts, needsSshdRestart } from "./sshd-restart.ts";
