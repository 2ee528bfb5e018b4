/**
 * @module Warns if a new file owner or mode would make sshd ignore the SSH user's `authorized_keys` and lock Conn3x
 * out.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { MaybeUnknown } from "../../../values/plain-data.ts";
import type { PathFacts } from "../paths/path-facts.ts";
import { matchesPrincipal, normalizeSlashes, parseMode } from "../paths/settings.ts";
import type { PlanContext } from "../plan-context.ts";
import { definiteValue } from "../typed-settings.ts";
import { conventionalHome } from "./settings.ts";
import { lockoutWarning } from "./ssh-connection.ts";

/**
 * Returns a warning if a step changes the login user's home directory, `.ssh` or `authorized_keys` in a way that makes
 * sshd reject the keys. With `StrictModes` (sshd_config(5)), these paths must belong to the user or root and must not
 * be writable by others. The user must also be able to read the file. To avoid an extra query, only the conventional
 * home directory is recognised.
 *
 * @param bits the desired permission bits, if `mode` is not an octal number
 */
export function findKeyPathLockout(
  planned: {
    readonly path: string;
    readonly owner: MaybeUnknown<string> | null;
    readonly mode: MaybeUnknown<string> | null;
  },
  facts: Omit<PathFacts, "size" | "names">,
  context?: PlanContext,
  bits?: number,
): readonly Diagnostic[] {
  if (context?.login === undefined || context.login.key === null) return [];
  const { user } = context.login;
  const path = normalizeSlashes(planned.path);
  if (!["", "/.ssh", "/.ssh/authorized_keys"].some((end) => path === conventionalHome(user) + end)) return [];
  const warn = (attribute: string, problem: string) => [
    lockoutWarning(
      attribute,
      `Conn3x connects to this host as ${user}. After this step is applied, ${problem}.`,
    ),
  ];
  const configuredOwner = definiteValue(planned.owner);
  const owner =
    configuredOwner === undefined || matchesPrincipal(configuredOwner, facts.owner, facts.uid)
      ? facts.owner
      : configuredOwner;
  const octal = definiteValue(planned.mode);
  const mode = bits ?? (octal === undefined ? facts.mode : parseMode(octal));
  const [isOwnedByRoot, hasNewOwner] = [/^(?:root|0+)$/.test(owner), owner !== facts.owner];
  // A new numeric owner could be the login user's UID, unless that user is the current owner.
  const mayBeLoginUser = owner === user || (/^\d+$/.test(owner) && facts.owner !== user);
  if (hasNewOwner && !isOwnedByRoot && !mayBeLoginUser)
    return warn("owner", `${path} belongs to another user, so sshd ignores the keys in authorized_keys`);
  if (mode & ~facts.mode & 0o022)
    return warn(
      "mode",
      `${path} is writable by its group or by everyone, so sshd ignores the keys in authorized_keys. Some distributions make an exception if the user is the only member of the group`,
    );
  const access = facts.kind === "directory" ? 0o011 : 0o044;
  if (isOwnedByRoot && user !== "root" && !(mode & access) && (hasNewOwner || facts.mode & access))
    return warn(
      hasNewOwner ? "owner" : "mode",
      `only root can access ${path}, but sshd reads authorized_keys as ${user}`,
    );
  return [];
}
