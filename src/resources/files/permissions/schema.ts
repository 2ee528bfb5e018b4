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
  string,
} from "../../framework/index.ts";

function badMode(mode: string, show: Show): string | undefined {
  const change = parseModeChange(mode);
  if (change === undefined)
    return `must be octal, such as "0640", or symbolic with u, g, o or a in front of each part, such as "a+x,go-w"${show(`, not "${mode}"`)}`;
  return isIdempotent(change)
    ? ambiguousModeProblem(mode, show)
    : "must give the same result when it is applied twice";
}

export type PermissionsSettings = typeof permissionsSettings;

/** Nothing is computed: a value that was only found would be put back after another step of the run has changed it. */
export const permissionsSettings = {
  path: absolutePath(() => ({ what: "nothing", followsLinks: true, adjusts: ["mode", "owner", "group"] })),
  mode: string({
    optional: true,
    observed: true,
    description:
      "All bits in octal, `0640`, or some of them as for chmod(1): `go-w`, `u-s`, `u=rwX,g=rX,o=`. Write `a+x` for `+x`, which depends on the umask. Unset: it stays as it is.",
    check: badMode,
    equivalent: (a, b) => isOctalMode(a) && isOctalMode(b) && parseMode(a) === parseMode(b),
    fits: areCompatibleModes,
  }),
  owner: { ...owner, computed: false, description: "User name or number. Unset: it stays as it is." },
  group: { ...group, computed: false, description: "Group name or number. Unset: it stays as it is." },
  ignore_missing: bool({
    optional: true,
    hostEffect: false,
    description:
      "Whether the step does nothing while the path does not exist. Default false: that is an error.",
  }),
};
