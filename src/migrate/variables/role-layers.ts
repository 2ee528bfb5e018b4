/** @module Lists the roles whose variables a task can use. Source: `Role.get_vars` and `get_default_vars` in ansible-core. */
import type { Frame } from "../frame.ts";
import { attempt } from "../migration-error.ts";
import type { Role } from "../project/role.ts";
import { parseRoleEntry } from "../project/role-entry.ts";

/** Returns a role and all its dependencies, in order of decreasing precedence. */
export function withDependencies(frame: Frame, role: Role, found = new Set<Role>()): readonly Role[] {
  if (found.has(role)) return [];
  found.add(role);
  for (const entry of role.dependencies.toReversed())
    attempt(() =>
      withDependencies(
        frame,
        frame.run.project.findRole(parseRoleEntry(entry).name, frame.play.play, role),
        found,
      ),
    );
  return [...found];
}

/** Returns the `vars` or `defaults` of the visible roles, in order of decreasing precedence. */
export function listRoleLayers(frame: Frame, kind: "vars" | "defaults"): readonly Role["vars"][] {
  const { roles, body, play } = frame;
  // A module receives the values of its dependencies and of the play's roles as arguments.
  const own = roles[0] === undefined || roles[0] === body.role ? [] : withDependencies(frame, roles[0]);
  const ordered = kind === "vars" ? [...own, ...roles] : [...roles, ...own];
  return [...new Set([...ordered, ...(body.role ? [] : play.roles)])].map((role) => role[kind]);
}
