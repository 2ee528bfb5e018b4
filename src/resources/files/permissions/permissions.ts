/**
 * @module `conn3x_permissions`: mode, owner and group of something that exists already.
 *
 * Faults of its peers that it avoids: several operators in one clause are an error (ansible/ansible#14634); `X` and `g=u` look at
 * the old mode and not at what the clauses before them left (#80128); `2755` is read as a decimal number (#18952).
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { findKeyPathLockout } from "../../framework/accounts/key-path-lockout.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import { askPaths, type DanglingLink, type PathFacts, parsePaths } from "../../framework/paths/path-facts.ts";
import {
  exactPrincipals,
  importPath,
  namedOwners,
  observeMetadata,
  pathId,
} from "../../framework/paths/settings.ts";
import type { PathSubject } from "../../framework/paths/subject.ts";
import { type Found, foundAs } from "../../framework/reading.ts";
import { setPermissions, wantedBits } from "./operate.ts";
import { permissionsSchema } from "./schema.ts";

interface PermissionFacts {
  /** Undefined where the path leads to nothing. */
  readonly target?: PathFacts;
}

export const permissionsKind: StepKind<PermissionFacts, PathSubject> = {
  role: "step",
  name: "permissions",
  type: "conn3x_permissions",
  example: `step "private_crontab" {
  permissions {
    path           = "/etc/crontab"
    owner          = "root"
    mode           = "go-rwx"
    ignore_missing = true
  }
}`,
  schema: permissionsSchema,
  id: pathId,
  title: ({ path }) => `of ${path}`,
  imported: importPath,
  check: ({ mode, owner, group }) =>
    mode === null && owner === null && group === null
      ? [obstacle("mode", "missing-argument", "Nothing to set", "Set at least one of mode, owner and group.")]
      : [],
  // Not the query that other kinds share: that hashes each file, which may be a log or a database here.
  facts: {
    subject: ({ path }) => [String(path), true],
    ask: (paths) => askPaths(paths, false),
    parse: (stdout, paths) => parsePaths(stdout, paths, false).map(asTarget),
  },
  isOurs: ({ target }, object) => target !== undefined || object.ignore_missing === true,
  observe: ({ target }, object) => (target ? observe(target, object) : object),
  exact: ({ target }, observed) => (target ? exactPrincipals(target, observed) : {}),
  // Where a program is not installed, its account is missing along with its files.
  needs: (object) => (object.ignore_missing ? [] : namedOwners(object)),
  exclusive: pathId.of,
  ...guarded<PermissionFacts>({
    noun: "path",
    obstacles: (want, { target }) => (target || want.ignore_missing ? [] : [missing(want)]),
    planCheck: (want, { target }, around) =>
      target ? findKeyPathLockout(want, target, around, wantedBits(want, target)) : [],
    operate: (want, { target }) => (target ? setPermissions(want, target) : []),
    remove: () => [],
  }),
};

function asTarget(found: Found<PathFacts | DanglingLink>): Found<PermissionFacts> {
  if (found.state === "unreadable") return found;
  const facts = found.state === "present" && found.facts.kind !== "dangling" ? { target: found.facts } : {};
  return foundAs({ state: "present", facts }, found.realNames);
}

function observe(target: PathFacts, object: PlainObject): PlainObject {
  const seen = observeMetadata(target, { ...object, mode: null });
  // An import, which has no id yet, takes all that it finds.
  if (object.id === null) return { ...object, ...seen };
  return {
    ...object,
    ...(wantedBits(object, target) !== target.mode && { mode: seen.mode }),
    ...(object.owner !== null && { owner: seen.owner }),
    ...(object.group !== null && { group: seen.group }),
  };
}

const missing = ({ path }: PlainObject): Diagnostic =>
  obstacle(
    "path",
    "file-not-found",
    "No such file",
    `The host has no ${path}. Make it in an earlier step, or set ignore_missing = true.`,
  );
