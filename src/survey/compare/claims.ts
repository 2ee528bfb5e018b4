/** @module Decides whether the steps on a host account for a surveyed object. */
import { listStoredClaims } from "../../core/index.ts";
import { type Claim, isFilePart } from "../../model/claim.ts";
import { HostModel, type Step, type StepClaim } from "../../model/host-model.ts";
import { getProperty, type Key, pathKey, propertyKey } from "../../model/key.ts";
import { getUnitKey } from "../../resources/framework/index.ts";
import { getJobKey, getKeyFileKey, getKeyFingerprint, identifyUnmarkedJob } from "../../resources/index.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { unmarkDeep } from "../../values/marks.ts";
import type { Value } from "../../values/value.ts";
import type { HostObject, SurveyedFile } from "../survey.ts";

/** A resource instance on the surveyed host. */
export interface StoredInstance {
  /** The resource type, such as `conn3x_file`. */
  readonly type: string;
  /** The stored object, which may have sensitivity marks. */
  readonly object: Value;
  /** The path of its step, such as `web/config`, if the caller needs to find it again. */
  readonly name?: string;
}

/** The claims on one host, with the names of their steps. */
export type NamedModel = HostModel<Step & { readonly name: string | undefined }>;

/** Returns the model of the claims of the instances on one host. */
export const buildModel = (instances: readonly StoredInstance[]): NamedModel =>
  new HostModel(
    instances.map(({ type, object, name }) => ({
      name,
      claims: [...listStoredClaims(type, object), ...(type === "conn3x_command" ? claimUfwRule(object) : [])],
      isCertain: true,
      isChanging: false,
    })),
  );

/** A rule that the firewall kinds cannot express, such as an application profile, is managed by the command that adds it. */
function claimUfwRule(command: Value): readonly Claim[] {
  const { data } = unmarkDeep(command).value;
  const run = isEntries(data) ? data.get("run")?.data : undefined;
  return typeof run === "string" && run.startsWith("ufw ")
    ? [{ key: [`firewall rule:${run.slice("ufw ".length)}`], role: "sets", setting: "run" }]
    : [];
}

/** Checks whether a step manages an object as a whole. */
export function isClaimed(object: HostObject, model: HostModel): boolean {
  if (object.type === "file") return isFileClaimed(object, model);
  return findClaims(object, model).length > 0;
}

/** Returns the claims that account for an object. */
export function findClaims<S extends Step>(
  object: Exclude<HostObject, SurveyedFile>,
  model: HostModel<S>,
): readonly StepClaim<S>[] {
  const claims = listKeys(object).flatMap((key) =>
    model
      .at(key)
      .filter(({ claim }) => claim.role !== "needs" && getProperty(claim.key) === getProperty(key)),
  );
  if (object.type !== "superuser" || object.product === "MySQL") return claims;
  // A step for an ordinary role does not account for its promotion.
  return claims.filter(({ claim }) => claim.value?.includes(JSON.stringify(object.role || true)));
}

/** Checks whether a step manages the object at a path. */
export const isPathClaimed = (path: string, model: HostModel): boolean =>
  listPathKeys(path).some((key) => listClaims(model, key).length > 0);

/** Returns the keys under which steps can claim an object. One of them is enough. */
function listKeys(object: Exclude<HostObject, SurveyedFile>): readonly Key[] {
  switch (object.type) {
    case "package":
    case "group":
      return [[`${object.type}:${object.name}`]];
    case "diversion":
      return [[`diversion:${object.path}`]];
    case "user":
      return [object.uid === 0 && object.name !== "root" ? ["uid:0"] : [`user:${object.name}`]];
    case "membership":
      return [[`group:${object.group}`, `member:${object.user}`]];
    case "password":
      return [propertyKey([`user:${object.user}`], "password_intact")];
    case "unit":
      return [propertyKey([getUnitKey(object.name)], object.status === "masked" ? "masked" : "enabled")];
    case "key": {
      const part = `key:${getKeyFingerprint(object)}`;
      const files = [object.path ?? null, object.file].map((path) =>
        getKeyFileKey({ user: object.user, path }),
      );
      return [...files.map((file) => [...file, part]), propertyKey(pathKey(object.file), "content")];
    }
    case "superuser": {
      const { product, name, role, port } = object;
      const ids = name === undefined ? [] : listLocalServerSuffixes(port || "3306");
      if (product === "MySQL") return role ? [] : ids.map((at) => [`mysql_grant:${name} on *.*${at}`]);
      return ids.map((at) => propertyKey([`postgresql_role:${name}${at}`], role ? "member_of" : "superuser"));
    }
    case "cron":
      return [object.comment, object.command.replace(/;.*/s, ";"), identifyUnmarkedJob(object)].flatMap(
        (marker) => (marker ? [getJobKey(object.user, marker)] : []),
      );
    case "cron variable":
      return [];
    case "unread":
      return listPathKeys(object.path).map((key) => propertyKey(key, "content"));
    case "mount":
      return [
        [...pathKey("/etc/fstab"), `entry:${object.path}`],
        propertyKey(pathKey("/etc/fstab"), "content"),
      ];
    case "firewall":
      return [object.isListed ? ["firewall_rules:rules"] : [`firewall rule:${object.rule}`]];
  }
}

/** Returns the endings of the IDs of database steps, for the usual ways to reach the local server on a port. */
function listLocalServerSuffixes(port: string): readonly string[] {
  const sockets = ["/run/postgresql", "/run/mysqld/mysqld.sock"].flatMap((path) => [path, `/var${path}`]);
  const hosts = ["localhost", "127.0.0.1", "::1", ...sockets].map((host) => ` at ${host}`);
  return [
    ...hosts.map((at) => `${at}:${port}`),
    ...(port === "5432" || port === "3306" ? ["", ...hosts] : []),
  ];
}

/** A step that merely needs an object does not manage it. */
const listClaims = (model: HostModel, key: Key): readonly Claim[] =>
  model.at(key).flatMap(({ claim }) => (claim.role === "needs" ? [] : claim));

/** Steps may spell a path as it was before the /usr merge. */
const listPathKeys = (path: string): readonly Key[] =>
  [...new Set([path, path.replace(/^\/usr(?=\/(?:s?bin|lib)\/)/, "")])].map(pathKey);

function isFileClaimed({ path, status }: SurveyedFile, model: HostModel): boolean {
  return listPathKeys(path).some((key) => {
    const properties = listClaims(model, key).map((claim) => getProperty(claim.key));
    if (status === "permissions")
      return ["mode", "owner", "group", "capabilities"].some((one) => properties.includes(one));
    if (properties.includes("content")) return true;
    return properties.includes(undefined) && listEdits(path, model).length === 0;
  });
}

/** Returns the claims of the steps that edit parts of a file. */
export const listEdits = (path: string, model: HostModel): readonly Claim[] =>
  listPathKeys(path).flatMap((key) =>
    model.below(key).flatMap(({ claim }) => (isFilePart(claim) ? claim : [])),
  );
