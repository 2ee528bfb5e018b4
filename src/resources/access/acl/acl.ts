/**
 * @module The `conn3x_acl` kind, which manages one entry of a POSIX access control list (ACL).
 *
 * It avoids these bugs of similar tools:
 * - Writing `rw` for `rw-`, a numeric ID for a name, or `X` is reported as a change on every run.
 * - An entry counts as granted although a later chmod has masked it.
 * - Recursive mode checks only the top directory, and follows a user's symbolic links out of the tree.
 * - Adding an entry recalculates the mask, which gives other users and groups permissions that were masked.
 *
 * See ansible-collections/ansible.posix#592, #688.
 */

import type { Key } from "../../framework/index.ts";
import {
  asRefusal,
  type CheckRequest,
  changePinnedPath,
  claimIfMissing,
  type DeleteRequest,
  type Desired,
  type Diagnostic,
  defineStep,
  definiteValue,
  dependingOn,
  enterDirectory,
  errorAt,
  forEachPinnedEntry,
  getPrivateFileRequirement,
  isCreated,
  missingProgramError,
  normalizeSlashes,
  type Operation,
  ownObject,
  type PartialValues,
  type Planned,
  type Problems,
  pathLock,
  type ReadFailureRequest,
  type ReadRequest,
  type Refusal,
  raw,
  readFailureRefusal,
  refusePrivateFile,
  reportKept,
  type Script,
  script,
  type ValidateRequest,
  warnAboutUnsafeEntry,
} from "../../framework/index.ts";
import { claimAclEntry } from "./claims.ts";
import editLibrary from "./edit.sh";
import { formatEntry, matchesPermissions, normalisePermissions, parseEntry } from "./entry.ts";
import { type AclFacts, aclFacts, aclFollowUp } from "./facts.ts";
import revokeLibrary from "./revoke.sh";
import { type AclSettings, aclSettings } from "./schema.ts";

export const aclKind = defineStep({
  name: "acl",
  description:
    "Manages one entry in the access control list (ACL) of a file or directory, as described in acl(5). Other entries are kept. The host needs the package `acl`. The group bits of the file's mode act as the ACL mask. If another step sets `mode` on the same file, its group bits must include the permissions of this entry. If Conn3x has to widen the mask, it removes the newly unmasked permissions from the other entries, so that no other user or group gains access. Removing the step revokes the permissions that a named entry grants, even if the entry existed before. If such an entry also withholds a permission that the user or group would otherwise have, it stays and only grants less.",
  example: `step "read_logs" {
  acl {
    path        = "/var/log/nginx"
    entry       = "group:operators"
    permissions = "rX"
    recurse     = true
  }
}`,
  settings: aclSettings,
  validate: checkSettings,
  occupies: {
    id: {
      from: ["path", "entry"],
      format({ settings: { path, entry } }) {
        const parsed = parseEntry(entry);
        return `${path}:${parsed ? formatEntry(parsed) : entry}`;
      },
      alias: ({ settings, facts }) => `${settings.path}:${facts.numeric}`,
    },
    lock: pathLock,
    reach: "paths",
    claims: (request) => [
      ...claimAclEntry(request),
      claimIfMissing(
        getDefaultAclKey(request.settings),
        request.facts && request.facts.needsDefaultAcl !== true,
        "entry",
      ),
    ],
  },
  read: {
    query: aclFacts,
    followUp: aclFollowUp,
    exists: ({ facts, settings }) => settings.state === "absent" || facts.effective !== undefined,
    values: readValues,
    differences: {
      recurse: ({ found }) =>
        found.recurse === false
          ? [
              {
                text: "Some files or subdirectories in the directory do not match the configured ACL entry.",
                remedy: "Their ACLs will be updated.",
              },
            ]
          : undefined,
    },
    onFailure: refuseUnreadable,
  },
  plan: {
    check: checkPlan,
    sideEffects: ({ planned, facts }) => ({ text: listLostPermissions(planned, facts) }),
  },
  apply: ({ desired, facts }) => setEntry(desired, facts),
  delete: removeEntry,
  removal: { revokes: ({ prior }) => !isBaseEntry(prior.entry) && /[rwx]/i.test(prior.permissions ?? "") },
  import: {
    format: "PATH:ENTRY, such as /srv/share:user:alice",
    parse({ id }) {
      const [, path = id, entry = ""] = /^(.*?):((?:default:)?(?:user|group|other):[^:]*)$/.exec(id) ?? [];
      return { path, entry };
    },
  },
  display: { title: ({ settings }) => `${settings.entry} on ${settings.path}` },
});

/**
 * Checks whether an entry is one of the three unnamed entries (owner, owning group, others) that every default ACL has.
 */
const isBaseEntry = (entry: string | undefined): boolean =>
  entry !== undefined && parseEntry(entry)?.name === "";

function checkSettings({ config }: ValidateRequest<AclSettings>): Problems {
  if (config.state === "absent" && isBaseEntry(definiteValue(config.entry)))
    return [
      errorAt(
        "entry",
        "acl-entry-not-removable",
        "Cannot remove a base ACL entry",
        'Every default ACL must have entries for the owner, the owning group and others. To grant no access, set permissions = "-" instead of state = "absent".',
      ),
    ];
  if (config.permissions === null && definiteValue(config.state) !== undefined && config.state !== "absent")
    return [
      errorAt(
        "permissions",
        "missing-argument",
        "Missing required setting",
        'The setting "permissions" is required. Set it, or set state = "absent" to remove the entry.',
      ),
    ];
  return [];
}

function readValues({
  settings: { state, permissions, recurse },
  facts: { effective, isDirectory, differsBelow },
  isImport,
}: ReadRequest<AclSettings, AclFacts>): PartialValues<AclSettings> {
  const recurseDrift = differsBelow === true && recurse === true ? { recurse: false } : {};
  // Do not report drift for an ACL entry that was added manually if the step was configured with `state = "absent"` and
  // ignores drift in `state`.
  const isUnmanaged = !permissions && state !== "absent" && !isImport;
  if (effective === undefined || isUnmanaged) return recurseDrift;
  if (state === "absent") return { state: "present" };
  const configured = definiteValue(permissions);
  const isGranted = configured !== undefined && matchesPermissions(effective, configured, isDirectory);
  return { ...recurseDrift, permissions: isGranted ? configured : effective };
}

/**
 * Fails the apply if the file's ACL could not be read. A destroy is still allowed if it would leave the ACL unchanged.
 */
function refuseUnreadable({ settings, failure, phase }: ReadFailureRequest<AclSettings>): readonly Refusal[] {
  const changesNothing = phase === "delete" && (settings.state === "absent" || isBaseEntry(settings.entry));
  return phase === "plan" || changesNothing ? [] : [readFailureRefusal(settings.path, failure)];
}

/**
 * Reports problems at plan time that would make the apply fail, such as a missing file. The `needs` claims check
 * for missing users and groups separately.
 */
function checkPlan({ planned, facts }: CheckRequest<AclSettings, AclFacts>): Problems {
  const problem = facts.lacks === "account" ? undefined : findProblem(planned, facts);
  return problem ? [problem] : warnAboutUnsafeEntry(facts);
}

function findProblem(
  { path, entry, state }: Pick<Planned<AclSettings>, "path" | "entry" | "state">,
  { lacks, isDirectory }: AclFacts,
): Diagnostic | undefined {
  const { isDefault, type, name } = parseEntry(entry)!;
  if (lacks === "tool") return missingProgramError("path", "getfacl", "the package acl");
  if (state === "absent") return undefined;
  if (lacks === "path")
    return dependingOn(
      ["existence"],
      errorAt(
        "path",
        "file-not-found",
        "File not found",
        `The path ${path} does not exist on the host. Create it in an earlier step.`,
      ),
    );
  if (lacks === "account")
    return errorAt(
      "entry",
      type === "user" ? "unknown-user" : "unknown-group",
      type === "user" ? "User not found" : "Group not found",
      `The ${type} ${name} does not exist on the host. Create it in an earlier step.`,
    );
  return isDefault && !isDirectory
    ? dependingOn(
        ["inputs"],
        errorAt(
          "entry",
          "not-a-directory",
          "Not a directory",
          `The path ${path} is not a directory, and only directories can have default ACL entries. Remove the "default:" prefix from the entry.`,
        ),
      )
    : undefined;
}

/**
 * Lists the permissions that other ACL entries will lose, for display in the plan. For example, granting `w` widens the
 * ACL mask. Entries whose `w` was blocked by the old mask would suddenly gain write access, so `w` is removed from
 * them.
 */
function listLostPermissions(
  { state, permissions }: Planned<AclSettings>,
  { masked, isDirectory }: AclFacts,
): readonly string[] {
  const desiredPermissions = state === "absent" ? "" : (definiteValue(permissions) ?? "");
  const letters = isDirectory ? desiredPermissions.toLowerCase() : desiredPermissions;
  return masked.flatMap(({ entry, permissions }) =>
    permissions
      .filter((letter) => letters.includes(letter))
      .map(
        (letter) =>
          `removes the masked permission ${letter} from ${entry.endsWith(":") ? "the owning group" : entry}`,
      ),
  );
}

/** A change to one ACL entry. */
interface AclEdit {
  /** The entry with a numeric qualifier, such as `user:1000` or `default:group:`. */
  readonly entry: string;
  /** The new permissions as three characters, such as `r-X`, or undefined to remove the entry. */
  readonly permissions: string | undefined;
  /** The extent of a removal. See `c3x_edit_acl` in edit.sh. */
  readonly extent: "entry" | "default-acl" | "grants";
}

/** Returns the shell command that applies an ACL edit. The caller appends the files to edit as arguments. */
const buildEditCommand = ({ entry, permissions = "", extent }: AclEdit): Script =>
  script`c3x_edit_acl ${entry} ${permissions} ${extent}`;

function setEntry(
  desired: Desired<AclSettings>,
  facts: AclFacts,
  extent: AclEdit["extent"] = "entry",
): readonly Operation[] {
  const { path } = desired;
  const problem = findProblem(desired, facts);
  if (problem !== undefined) return [asRefusal(problem)];
  const { effective, isDirectory, numeric, differsBelow } = facts;
  const permissions =
    desired.state === "absent" ? undefined : normalisePermissions(desired.permissions ?? effective ?? "");
  const recurses = desired.recurse === true && differsBelow === true;
  const isUpToDate =
    permissions === undefined
      ? effective === undefined
      : matchesPermissions(effective, permissions, isDirectory);
  if (!recurses && isUpToDate) return [];
  const edit = { entry: numeric, permissions, extent };
  // Removing an entry that already grants read access cannot expose a private file.
  const onlyRevokes =
    permissions === undefined &&
    (facts.deniesOthers === true || isDirectory) &&
    effective?.startsWith("r") === true;
  const privateFile = onlyRevokes ? undefined : facts.privateFile;
  const refusal = refusePrivateFile(path, privateFile);
  if (privateFile?.hidden) return [refusal];
  const pathScript = changePinnedPath(
    path,
    script`${raw(editLibrary)}
c3x_act() { ${onlyRevokes ? requireReadAccess(numeric) : raw("")}${buildEditCommand(edit)} "$1"; }`,
    onlyRevokes ? "touch" : "give",
  );
  const purpose = `change the access control list of ${path}`;
  // Change the top directory last. The new ACL entry may give another user write access, which would let that user
  // tamper with the contents during the recursive update.
  const scripts = recurses ? [buildRecursiveScript(path, edit), pathScript] : [pathScript];
  return scripts.map((editScript) => ({
    do: "script",
    script: editScript,
    purpose,
    dedicatedChannel: editScript !== pathScript,
    needs: privateFile && getPrivateFileRequirement(path, privateFile, refusal),
  }));
}

/** Returns a command that fails unless the file in `$1` still has the entry with read access, because it may be another file. */
const requireReadAccess = (entry: string): Script =>
  script`getfacl -cpnE -- "$1" | grep -q ${`^${entry}:r`} || c3x_refuse 'changed while it was being read'; `;

function buildRecursiveScript(path: string, edit: AclEdit): Script {
  const revokes = edit.permissions === undefined;
  const action = script`${raw(editLibrary)}
${raw(revokes ? revokeLibrary : "")}
c3x_act() {
  for c3x_file do
    shift
    [ -L "$c3x_file" ] || set -- "$@" "$c3x_file"
  done
  ${revokes ? script`c3x_revoke_acl ${edit.entry} ${edit.extent}` : buildEditCommand(edit)} "$@"
}`;
  const types = edit.entry.startsWith("default:")
    ? ["-type", "d"]
    : ["(", "-type", "d", "-o", "-type", "f", ")"];
  return script`${enterDirectory(path, true)}
find . -mindepth 1 -xdev -depth ${types} -print0 | ${forEachPinnedEntry(path, action, revokes ? "touch" : "give")}`;
}

/**
 * Returns the operations that remove the ACL entry on destroy. The default ACL is removed too if Conn3x had to
 * create it for this entry.
 */
function removeEntry({
  prior,
  facts,
  ownership,
}: DeleteRequest<AclSettings, AclFacts>): readonly Operation[] {
  if (prior.state === "absent") return [];
  if (isBaseEntry(prior.entry))
    return [{ do: "script", script: reportKept, purpose: "keep the default ACL", dedicatedChannel: false }];
  // With `recurse`, always process the whole directory tree. The earlier check only shows whether all files have the
  // ACL entry, so some files may have it even if that check failed.
  const differsBelow = facts.isDirectory && facts.lacks === undefined;
  const ownExtent = prior.on_remove === "delete" || isCreated(ownership, ownObject) ? "entry" : "grants";
  const extent = isCreated(ownership, getDefaultAclKey(prior)) ? "default-acl" : ownExtent;
  return setEntry({ ...prior, state: "absent" }, { ...facts, differsBelow }, extent);
}

/** Returns the key of the default ACL that a directory gets for the sake of one entry. */
const getDefaultAclKey = ({ path, entry }: { readonly path: string; readonly entry: string }): Key => {
  const parsed = parseEntry(entry);
  return [`default ACL:${normalizeSlashes(path)}`, `entry:${parsed ? formatEntry(parsed) : entry}`];
};
