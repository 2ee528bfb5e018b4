/**
 * @module States how the safeguards treat a step, from its kind's row in `safety-table.ts` and from its settings. A question
 * that every kind must answer is a column of that table. Kinds are named here only for their own settings and objects.
 */

import type { ReadOnlySession } from "../../host/ssh/index.ts";
import type { StepKind } from "../../resources/framework/kind.ts";
import {
  findServicesByPath,
  findServicesByUnit,
  isNetworkPath,
  type NetworkService,
} from "../../resources/framework/network-services.ts";
import { isAccessPath, isUnrestorablePath } from "../../resources/framework/sensitive-paths.ts";
import { isFileContent } from "../../resources/framework/text/file-content.ts";
import type { BuiltInKindName } from "../../resources/index.ts";
import { getDriftMode, listIgnoredSettings } from "../../revision/drift-policy.ts";
import { normalizePath } from "../../values/host-path.ts";
import { getFields, getPath, getStringAt, isElements } from "../../values/nested-values.ts";
import { at } from "../../values/path.ts";
import type { PlainObject } from "../../values/plain-data.ts";
import { attributeEntries, isConfigurable } from "../../values/schema/schema.ts";
import type { Value } from "../../values/value-representation.ts";
import { findSafety } from "./safety-table.ts";

const isTypeOf = (...names: BuiltInKindName[]) => {
  const types = new Set(names.map((name) => `conn3x_${name}`));
  return (type: string): boolean => types.has(type);
};

function isOneOf(...names: BuiltInKindName[]): (kind: StepKind) => boolean {
  const matches = isTypeOf(...names);
  return ({ type }) => matches(type);
}

const isAuthorizedKey = isOneOf("authorized_key");
const isSudoers = isOneOf("sudoers");
const isGroup = isOneOf("group");
const isUser = isOneOf("user");

/**
 * Checks whether the kind predicts lockouts itself, or is not declarative. Its steps are guarded only if they request a
 * new login. `authorized_key` predicts by user name, which does not identify the users of a file that `path` selects.
 */
export function hasOwnPrediction(kind: StepKind, object: PlainObject): boolean {
  if (isAuthorizedKey(kind)) return typeof object.path !== "string";
  return hasOwnRollback(kind) || findSafety(kind.type)?.lockout === "own";
}

/** Checks whether the host rolls back the kind's changes unless a new login confirms them. */
export const hasOwnRollback = (kind: StepKind): boolean =>
  findSafety(kind.type)?.lockout === "rollback" || resumesFailedCreate(kind);

/**
 * Checks whether even a brief deletion could lock the login out. A failed create is then completed in place instead of
 * being replaced. OpenTofu and Terraform keep no record of such a create, and therefore adopt the object.
 */
export const resumesFailedCreate = ({ type }: StepKind): boolean => findSafety(type)?.lockout === "resumes";

/** Checks whether the kind verifies `/etc/fstab` itself, and hides the files below its path instead of changing them. */
export const isMount = isOneOf("mount");

/** Checks whether the kind's transaction checks the paths of each step again, after the earlier steps have run. */
export const repeatsPathChecks = isOneOf("mount");

/** Checks whether the kind's scripts only change files. Other scripts may use the network or run the user's commands. */
export const changesOnlyFiles = ({ type }: StepKind): boolean => findSafety(type)?.effect === "files";

/** Checks whether the kind writes a unit file, and runs scripts only to reload systemd and to control the unit. */
export const writesUnitFile = isOneOf("systemd_unit");

const hasUnit = isOneOf("systemd_unit", "timer");

/** Checks whether the removal of a step stops a unit, which restoring its file does not undo. */
export const stopsUnitOnRemoval = (kind: StepKind, object: Value): boolean =>
  hasUnit(kind) && !readSetting(object, "drop_in");

/** Checks whether a handler may restore a file. A path with a newline does not fit the host's line-based records. */
export const isRestorablePath = (path: string): boolean => !isUnrestorablePath(path) && !path.includes("\n");

/** Checks whether restoring files and links undoes the change of a step (rule C24). */
export const isRestorableObject = (kind: StepKind, object: Value): boolean =>
  findSafety(kind.type)?.restore === "restorable" && isRestorablePath(String(readSetting(object, "path")));

/** Checks whether the path of an object belongs to the network or the firewall, or may do so because it is unknown. */
export function isNetworkObject(object: Value): boolean {
  const path = readSetting(object, "path") ?? null;
  return typeof path === "string" ? isNetworkPath(normalizePath(path)) : path !== null;
}

/** Returns the network services that the path of an object, or one of some other paths, belongs to. */
export const findServicesOfObject = (
  object: Value,
  paths: readonly string[] = [],
): readonly NetworkService[] => findServicesByPath([...paths, String(readSetting(object, "path"))]);

/** Checks whether a resource type runs code that Conn3x does not know, which old files may not suit (rule C24). */
export const mayRunMigration = (type: string): boolean => findSafety(type)?.restore === "migrates";

/** Checks whether a resource type runs a script or installs software, either of which may rewrite any file (rule L2). */
export const runsForeignCode = (type: string): boolean =>
  mayRunMigration(type) || findSafety(type)?.repair === "content";

/** Checks whether a resource type has a `password` that a service's files may contain. */
export const setsDatabasePassword = (type: string): boolean => findSafety(type)?.restore === "password";

/** Returns the `password` in the configuration of such a step. */
export const getPassword = (config: Value): string | undefined => getStringAt(config, at("password"));

/** Returns the `run` or the `argv` of a command as one line, which is empty for a script and for any other kind. */
export const getCommandLine = (object: Value): string =>
  getStringAt(object, at("run")) ?? listStringsAt(object, "argv")?.join(" ") ?? "";

/** Returns the `migration_scope` of an object. Without `circuits`, it covers all circuits. */
export const getMigrationScope = (object: Value) => ({
  circuits: listStringsAt(object, "migration_scope", "circuits"),
  allHosts: getPath(object, at("migration_scope", "all_hosts"))?.data === true,
});

function listStringsAt(object: Value, ...names: string[]): readonly string[] | undefined {
  const items = getPath(object, at(...names))?.data ?? null;
  return isElements(items) ? items.map(({ data }) => String(data)) : undefined;
}

/** Checks whether a step of a kind that predicts lockouts itself can change the access of the session's login. */
export function mayChangeOwnLogin(kind: StepKind, object: PlainObject, { access }: ReadOnlySession): boolean {
  if (isSudoers(kind)) return true;
  // Whether the login is a member of a group can only be determined on the host.
  const isAbsent = object.state === "absent";
  if (isGroup(kind)) return isAbsent || typeof object.gid === "number" || Array.isArray(object.members);
  if (isUser(kind) && object.name === "sshd") return true;
  const users = isUser(kind) || isAuthorizedKey(kind) ? [object.name, object.user] : [];
  return users.some((user) => typeof user === "string" && access.actsAs(user));
}

/** Checks whether a resource type only checks its host or waits for it, although it is not a live read. */
export const leavesHostUnchanged = (type: string): boolean =>
  findSafety(type)?.effect === "waits" || isCheck(type);

/** Checks whether a resource type runs Ansible. It can do anything, like a command, although it can also drift. */
export const runsAnsible = isTypeOf("ansible");

/** Checks whether a resource type reboots its host. */
export const isReboot = isTypeOf("reboot");

/** Checks whether a resource type only gathers facts or evaluates a condition. */
export const isCheck = (type: string): boolean => findSafety(type)?.effect === "checks";

const readSetting = (object: Value, name: string): unknown => getFields(object)?.get(name)?.data;

/** Checks whether a step is an assertion whose condition is false or not known yet. */
export const isOpenAssertion = (type: string, object: Value): boolean =>
  type === "conn3x_assert" && readSetting(object, "condition") !== true;

const acceptsCheckScript = isTypeOf("custom", "custom_facts");

/** Checks whether a step is refreshed by a script from the configuration. Nothing keeps that script from making changes. */
export const hasCheckScript = (type: string, object: Value): boolean =>
  acceptsCheckScript(type) && (readSetting(object, "read") ?? null) !== null;

/** Checks whether applying a step deletes its object instead of creating it. */
export function declaresAbsence(type: string, object: Value): boolean {
  if (type === "conn3x_absent") return true;
  const state = readSetting(object, "state");
  return (state === "absent" || state === "purged") && !leavesHostUnchanged(type);
}

/** Checks whether a resource type manages a user or a group of the host. */
export const isLocalAccount = isTypeOf("group", "user");

/** Checks whether an object determines who can use a host or a database, as an account, a key or a sudo rule does. */
export function grantsAccess(type: string, object: Value): boolean {
  const path = readSetting(object, "path");
  return findSafety(type)?.purpose === "access" || (typeof path === "string" && isAccessPath(path));
}

/** Checks whether a fresh host may have the kind's object with exactly the configured content. */
export const mayBeStockFile = isOneOf("file");

/** Checks whether applying a step of a resource type runs a script from the configuration. */
export const runsUserScript = (type: string): boolean => findSafety(type)?.repair === "script";

/** Checks whether a step may load any changed file of the network or the firewall, as a command or a reboot does. */
export const mayLoadAnyFile = ({ type }: StepKind): boolean => runsUserScript(type) || isReboot(type);

/** Checks whether a `service` handler acts on a service of the network or the firewall. */
export const controlsNetworkService = ({ name }: PlainObject): boolean =>
  findServicesByUnit(String(name)).length > 0;

/** Checks whether a host on which a step is up to date must have been configured, which lets `-adopt` skip its commands. */
export function provesConfiguration(type: string, read: (setting: string) => unknown): boolean {
  if (read("state") === "absent") return false;
  return type === "conn3x_file"
    ? ["content", "content_base64", "source", "secret_intact"].some(read)
    : findSafety(type)?.adoption === "specific";
}

/**
 * Checks whether the follow-up query of a resource type is unsafe for an untrusted configuration. `git ls-remote` would
 * use the host's credentials, and Compose, `sshd`, `ssh` and `visudo` could leak included files in their errors.
 */
export const interpretsSettings = (type: string): boolean => findSafety(type)?.followUp === "unsafe";

/** Checks whether the follow-up query of a resource type contacts a server only to find warnings. */
export const hasOptionalDownload = (type: string): boolean => findSafety(type)?.followUp === "optional";

/** Checks whether a step has scripts that run during a refresh and an apply, but not while a change is being planned. */
export const hasConditionScript = (type: string, { unless, only_if }: PlainObject): boolean =>
  type === "conn3x_command" && (typeof unless === "string" || typeof only_if === "string");

/**
 * Returns the name of the setting with which a step could log in to a database on another machine. libpq accepts a list
 * of hosts, so a socket path with a comma counts as remote.
 */
export const findRemoteServerSetting = ({ login_host: host }: PlainObject): string | undefined =>
  typeof host === "string" && !/^(?:localhost|127\.0\.0\.1|::1|\/[^,]*)$/.test(host)
    ? "login_host"
    : undefined;

/** Checks whether a step accepts that its removal fails, so that the user who controls its object cannot block the run. */
export const ignoresRemovalErrors = (stored: Value): boolean =>
  readSetting(stored, "ignore_removal_errors") === true;

/** Checks whether the last refresh of a storage object found a UUID that differs from the recorded UUID. */
export const hasIdentityError = (stored: Value): boolean =>
  typeof getFields(stored)?.get("identity_error")?.data === "string";

/** The settings that describe the permissions or the running state of an object. A deletion loses no work with them. */
const stateSettings = new Set(["mode", "owner", "group", "state", "enabled", "running", "mounted", "active"]);

/**
 * Returns the attributes whose drift a removal can keep. The objects of a kind that controls access have none, because a
 * change on the host must not keep a grant or an open port alive.
 */
function listKeepableAttributes({ type, schema }: StepKind): readonly string[] {
  if (findSafety(type)?.purpose === "access") return [];
  return attributeEntries(schema).flatMap(([name, attribute]) => {
    const showsSetting = isConfigurable(attribute) || attribute.follows !== undefined;
    return attribute.observed && showsSetting && !stateSettings.has(name) ? name : [];
  });
}

/** Returns the attributes whose drift makes the removal of a held step keep its object (rule D1). */
export const listHeldAttributes = (kind: StepKind, object: Value): readonly string[] =>
  getDriftMode(object) === "enabled" ? [] : listKeepableAttributes(kind);

/** Returns the attributes that show the ignored content of a file, or of an entry in a file (rule D2). */
export function listIgnoredContent(kind: StepKind, object: Value): readonly string[] {
  const { attributes } = kind.schema;
  const ignored = listIgnoredSettings(kind.schema, getFields(object)!);
  // The `value` of a kernel parameter or of a debconf question is not the content of a file.
  const isContent = (name: string) => name === "content" || ("path" in attributes && isFileContent(name));
  if (!ignored.values().some(isContent)) return [];
  return listKeepableAttributes(kind).filter((name) => {
    const shown = attributes[name]!.follows ?? [name];
    return shown.some((setting) => ignored.has(setting));
  });
}
