/**
 * @module `conn3x_acl`: one entry of an access control list.
 *
 * Faults of its peers that it avoids: `rw` for `rw-`, a number for a name, or `X` count as a change on each run; an entry that a
 * later chmod has masked counts as granted; recursion looks only at the top, and follows a user's links out of the tree; a
 * grant recalculates the mask, and so gives other users and groups the permissions that were masked.
 *
 * Reported in ansible-collections/ansible.posix#592, #688.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { asAbsent, isLeftToOthers, wantsAbsent } from "../../framework/accounts/settings.ts";
import { enter } from "../../framework/directories/enter.ts";
import { toEachHeld } from "../../framework/directories/one-by-one.ts";
import type { SideEffects, StepKind } from "../../framework/kind.ts";
import { asRefusal, cannotRead, obstacle } from "../../framework/obstacles.ts";
import { type Operation, reportKept } from "../../framework/operation.ts";
import { changeHeld } from "../../framework/paths/change-held.ts";
import { pathId, setting } from "../../framework/paths/settings.ts";
import { areKnown } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import type { Found } from "../../framework/reading.ts";
import { type AclEdit, editAclFunction } from "./edit.ts";
import { type Entry, entryText, grants, parseEntry, permissionsText } from "./entry.ts";
import { type AclFacts, type AclSubject, aclBelow, aclFacts } from "./facts.ts";
import { aclSchema } from "./schema.ts";

const entryOf = ({ entry }: PlainObject): Entry | undefined => parseEntry(String(entry));

export const aclKind: StepKind<AclFacts, AclSubject> = {
  role: "step",
  name: "acl",
  type: "conn3x_acl",
  example: `step "read_logs" {
  acl {
    path        = "/var/log/nginx"
    entry       = "group:operators"
    permissions = "rX"
    recurse     = true
  }
}`,
  schema: aclSchema,
  id: {
    from: ["path", "entry"],
    of(object) {
      const entry = entryOf(object);
      return `${object.path}:${entry ? entryText(entry) : object.entry}`;
    },
    alias: (facts, { path }) => `${path}:${(facts as AclFacts).numeric}`,
  },
  title: ({ path, entry }) => `${entry} on ${path}`,
  importForm: "PATH:ENTRY, such as /srv/share:user:alice",
  // As its id: `/srv/share:user:alice`.
  imported(identity) {
    const [, path = identity, entry = ""] =
      /^(.*?):((?:default:)?(?:user|group|other):[^:]*)$/.exec(identity) ?? [];
    return { path, entry };
  },
  check: checkAcl,
  facts: aclFacts,
  closer: aclBelow,
  isOurs: ({ effective }, object) => wantsAbsent(object) || effective !== undefined,
  observe: observeAcl,
  needs(object) {
    const { type, name } = entryOf(object)!;
    return type === "other" || !/\D/.test(name) || wantsAbsent(object)
      ? []
      : [{ what: type, name, attribute: "entry" }];
  },
  planCheck(object, found) {
    // A missing account is reported as a need.
    const problem =
      found.state === "present" && found.facts.lacks !== "account" && problemOf(object, found.facts);
    return problem ? [problem] : [];
  },
  asFound: ["permissions", "state"],
  exclusive: pathId.of,
  besides: maskedPermissionsRemoved,
  operate: (want, found) => operateAcl(want, found),
  makesHolder: (found) => found.state === "present" && found.facts.needsDefaultAcl,
  remove: removeAcl,
};

function checkAcl(object: PlainObject): readonly Diagnostic[] {
  if (wantsAbsent(object) && entryOf(object)?.name === "")
    return [
      obstacle(
        "entry",
        "acl-entry-not-removable",
        "The entry cannot be absent",
        'Every default list has it. Set permissions = "-" instead.',
      ),
    ];
  if (object.permissions === null && areKnown(object, ["state"]) && !wantsAbsent(object))
    return [
      obstacle(
        "permissions",
        "missing-argument",
        "Missing permissions",
        'Set permissions, or state = "absent".',
      ),
    ];
  return [];
}

function observeAcl({ effective, isDirectory, differsBelow }: AclFacts, object: PlainObject): PlainObject {
  const below = differsBelow === true && object.recurse === true && { recurse: false };
  if (effective === undefined || isLeftToOthers(object, "permissions")) return { ...object, ...below };
  if (wantsAbsent(object)) return { ...object, state: "present" };
  const wanted = setting(object, "permissions");
  return {
    ...object,
    ...below,
    permissions: wanted !== undefined && grants(effective, wanted, isDirectory) ? wanted : effective,
  };
}

function problemOf(want: PlainObject, { lacks, isDirectory }: AclFacts): Diagnostic | undefined {
  const { isDefault, type, name } = entryOf(want)!;
  if (lacks === "tool") return missingProgram("path", "getfacl", "the package acl");
  if (wantsAbsent(want)) return undefined;
  if (lacks === "path")
    return obstacle(
      "path",
      "file-not-found",
      "No such file",
      `The host has no ${want.path}. Make it in an earlier step.`,
    );
  if (lacks === "account")
    return obstacle(
      "entry",
      type === "user" ? "unknown-user" : "unknown-group",
      `No such ${type}`,
      `The host has no ${type} ${name}.`,
    );
  return isDefault && !isDirectory
    ? obstacle(
        "entry",
        "not-a-directory",
        "Not a directory",
        `Only directories have default entries, and ${want.path} is none.`,
      )
    : undefined;
}

/** Lists the masked permissions that other entries of the path lose, because the mask has to allow them for this entry. */
function maskedPermissionsRemoved(
  { masked, isDirectory }: AclFacts,
  object: PlainObject,
): SideEffects | undefined {
  const wanted = wantsAbsent(object) ? "" : (setting(object, "permissions") ?? "");
  const letters = isDirectory ? wanted.toLowerCase() : wanted;
  const text = masked.flatMap(({ entry, permissions }) =>
    permissions
      .filter((letter) => letters.includes(letter))
      .map(
        (letter) =>
          `removes the masked permission ${letter} from ${entry.endsWith(":") ? "the owning group" : entry}`,
      ),
  );
  return text.length === 0 ? undefined : { text, removes: [] };
}

function operateAcl(
  want: PlainObject,
  found: Found<AclFacts>,
  removesDefaultAcl = false,
): readonly Operation[] {
  const path = String(want.path);
  if (found.state !== "present") return [cannotRead(path, found)];
  const problem = problemOf(want, found.facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { effective, isDirectory, numeric, differsBelow } = found.facts;
  const wanted = permissionsText(setting(want, "permissions") ?? effective ?? "");
  const recurses = want.recurse === true && differsBelow === true;
  if (!recurses && (wantsAbsent(want) ? effective === undefined : grants(effective, wanted, isDirectory)))
    return [];
  const edit = { entry: numeric, permissions: wantsAbsent(want) ? undefined : wanted, removesDefaultAcl };
  const top = changeHeld(
    path,
    script`${editAclFunction(edit)}
c3x_act() { c3x_edit_acl "$1"; }`,
  );
  const purpose = `change the access control list of ${path}`;
  // The directory last: an entry may let somebody change what is in it.
  const scripts = recurses ? [below(path, edit), top] : [top];
  return scripts.map((one) => ({ do: "script", script: one, purpose, own: one !== top }));
}

function below(path: string, edit: AclEdit): Script {
  const action = script`${editAclFunction(edit)}
c3x_act() {
  for c3x_file do
    shift
    [ -L "$c3x_file" ] || set -- "$@" "$c3x_file"
  done
  c3x_edit_acl "$@"
}`;
  const types = edit.entry.startsWith("default:")
    ? ["-type", "d"]
    : ["(", "-type", "d", "-o", "-type", "f", ")"];
  return script`${enter(path, true)}
find . -mindepth 1 -xdev -depth ${types} -print0 | ${toEachHeld(path, action, "give")}`;
}

/** @param createdDefaultAcl whether the directory had no default ACL before this entry */
function removeAcl(
  prior: PlainObject,
  found: Found<AclFacts>,
  createdDefaultAcl = false,
): readonly Operation[] {
  if (wantsAbsent(prior)) return [];
  if (entryOf(prior)?.name === "")
    return [{ do: "script", script: reportKept, purpose: "keep the default list", own: false }];
  if (found.state !== "present") return [cannotRead(String(prior.path), found)];
  // What was read says whether the tree has the entry throughout, not whether it has it anywhere.
  const differsBelow = found.facts.isDirectory && found.facts.lacks === undefined;
  return operateAcl(
    asAbsent(prior),
    { ...found, facts: { ...found.facts, differsBelow } },
    createdDefaultAcl,
  );
}
