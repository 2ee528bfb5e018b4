/** @module Finds the setuid bit, setgid bit and capabilities that a file loses through a `permissions` step. */

import {
  type FollowUpHooks,
  formatMode,
  isPlanRead,
  type PathFacts,
  type Planned,
  planMetadataChange,
  script,
} from "../../framework/index.ts";
import { computeDesiredMode } from "./operations.ts";
import type { PermissionsSettings } from "./schema.ts";

/** The state of the path of a `permissions` step. */
export interface PermissionFacts {
  /** The metadata of the file or directory, or undefined if the path does not exist or is a dangling link. */
  readonly target?: PathFacts;
  /** Whether the file has capabilities that chown(2) will clear. Only a plan reads this. */
  readonly losesCapabilities?: boolean;
}

/**
 * Checks with getcap(8), if it is installed, whether an executable that gets a new owner or group has capabilities. The
 * apply restores them unless other users can replace the file.
 */
export const capabilitiesFollowUp: FollowUpHooks<PermissionsSettings, PermissionFacts> = {
  buildProbe({ facts: { target }, settings, purpose }) {
    if (!isPlanRead(purpose) || target?.kind !== "file" || !target.shared || (target.mode & 0o111) === 0)
      return undefined;
    if (planMetadataChange({ ...settings, mode: null }, target) === undefined) return undefined;
    return {
      type: "script",
      script: script`(PATH=$PATH:/usr/sbin:/sbin; getcap "$(readlink -f ${settings.path})" 2>/dev/null) || :`,
    };
  },
  parse: ({ response: { stdout }, facts }) => ({ ...facts, losesCapabilities: stdout.length > 0 }),
};

/** Describes the privileges that the step removes from its file or directory, for display in the plan. */
export function listLostPrivileges(
  planned: Planned<PermissionsSettings>,
  { target, losesCapabilities }: PermissionFacts,
): readonly string[] {
  if (target === undefined) return [];
  const lost = target.mode & ~computeDesiredMode(planned, target);
  const mode = formatMode(target.mode);
  return [
    ...(lost & 0o4000 ? [`clears the setuid bit of the current mode ${mode}`] : []),
    ...(lost & 0o2000 ? [`clears the setgid bit of the current mode ${mode}`] : []),
    ...(losesCapabilities
      ? ["clears the file's capabilities, because other users can replace the file"]
      : []),
  ];
}
