/**
 * @module Settings of `conn3x_permissions`.
 */

import {
  absolutePath,
  ambiguousModeProblem,
  areCompatibleModes,
  bool,
  group,
  isIdempotent,
  isOctalMode,
  owner,
  parseMode,
  parseModeChange,
  type Show,
  setIdBits,
  string,
} from "../../framework/index.ts";

function checkMode(mode: string, show: Show): string | undefined {
  const change = parseModeChange(mode);
  if (change === undefined)
    return `must be an octal mode such as "0640", or a symbolic mode in which each clause starts with u, g, o or a, such as "a+x,go-w"${show(`, not "${mode}"`)}`;
  return isIdempotent(change)
    ? ambiguousModeProblem(mode, show)
    : "must be idempotent, but applying this mode a second time could change the permissions again";
}

/**
 * Returns the path if the settings alone show that it becomes a setuid program of `owner`. A mode with the setgid bit may
 * be meant for a shared directory, so `setPermissions` checks the other cases.
 */
const selectSetuidProgram = (
  mode: string,
  settings: { readonly owner?: unknown; readonly path?: unknown },
): readonly string[] =>
  ((parseModeChange(mode)?.(0, false) ?? 0) & setIdBits) === 0o4000 &&
  typeof settings.owner === "string" &&
  typeof settings.path === "string"
    ? [settings.path]
    : [];

export type PermissionsSettings = typeof permissionsSettings;

/**
 * The settings of `conn3x_permissions`. Omitted settings are not filled in from the host. Otherwise this step would
 * enforce those old values, and revert changes that other steps make in the same run.
 */
export const permissionsSettings = {
  path: absolutePath({ amends: "permissions" }),
  mode: string({
    hostPath: { role: "read", user: "owner", select: selectSetuidProgram },
    optional: true,
    observed: true,
    keepsOnHost: "value",
    description:
      "The permissions, either as an octal mode such as `0640` or as a symbolic chmod(1) mode such as `go-w`, `u-s` or `u=rwX,g=rX,o=`. Write `a+x` instead of `+x`, which depends on the umask. If omitted, the mode is left unchanged.",
    check: checkMode,
    equivalent: (a, b) => isOctalMode(a) && isOctalMode(b) && parseMode(a) === parseMode(b),
    fits: areCompatibleModes,
  }),
  owner: {
    ...owner,
    computed: false,
    keepsOnHost: "value" as const,
    description: "The name or numeric ID of the owner. If omitted, the owner is left unchanged.",
  },
  group: {
    ...group,
    computed: false,
    keepsOnHost: "value" as const,
    description: "The name or numeric ID of the group. If omitted, the group is left unchanged.",
  },
  ignore_missing: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether to skip the step if the path does not exist. Defaults to `false`, which makes a missing path an error.",
  }),
};
