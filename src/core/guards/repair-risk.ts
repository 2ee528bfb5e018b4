/** @module Decides whether a change only returns an object to what the last apply left, so that it can run unattended. */
import type { BuiltInKindName } from "../../resources/index.ts";
import { getRootName } from "../../revision/edits-and-drift.ts";
import type { ActionChange } from "../../revision/handlers/maintenance-change.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { getFields } from "../../values/nested-values.ts";
import { type PlainObject, toPlain } from "../../values/plain-data.ts";
import { isNull, type Value } from "../../values/value.ts";
import { findSafety } from "./safety-table.ts";

interface Repair {
  /** The planned attributes. */
  readonly planned: PlainObject;
  /** Whether the object is missing from the host. */
  readonly isMissing: boolean;
  readonly isTriggered: boolean;
  /** Whether the kind has found on the host that the change installs nothing newer. */
  readonly keepsVersions: boolean;
  /** Returns the value on the host as a string if an attribute has drifted, and undefined otherwise. */
  drift(name: string): string | undefined;
}

const isKnown = (value: unknown): value is string => typeof value === "string";
const hasChecksum = ({ planned }: Repair) => isKnown(planned.checksum) || isKnown(planned.source_sha256);
const exists = ({ isMissing }: Repair) => !isMissing;

/** The conditions under which a repair is free of its kind's risk. A kind without an entry always has its risk. */
const safeRepairs: { readonly [name in BuiltInKindName]?: (repair: Repair) => boolean } = {
  // A package file that differs from the installed package may be the one that has changed.
  package: ({ planned, isMissing, drift }) => {
    const isInstallation = isMissing || drift("state") !== undefined || drift("names") !== undefined;
    if (isInstallation) return planned.state !== "latest";
    return drift("pending_changes") === undefined && drift("matches_source") === undefined;
  },
  repository: ({ planned }) => !planned.key_url || isKnown(planned.key_checksum ?? planned.key_sha256),
  // A trigger makes pip resolve the requirements again instead of installing the recorded versions.
  python_environment: ({ keepsVersions, isTriggered }) => keepsVersions && !isTriggered,
  download: (repair) => hasChecksum(repair) || isKnown(repair.planned.sha256),
  archive: hasChecksum,
  git: ({ planned, drift }) =>
    isKnown(planned.commit) && (planned.update === false || drift("upstream") === undefined),
  release_directory: (repair) => {
    if (exists(repair)) return true;
    const { build, ref, version } = repair.planned;
    const hasBuild = String(build ?? "") !== "";
    if (hasBuild) return false;
    const isCommit = /^[0-9a-f]{40,64}$/.test(String(ref ?? version));
    return hasChecksum(repair) || isCommit;
  },
  // A new key or CA invalidates whatever trusts the old one, whereas a renewal does not.
  certificate: ({ planned, isMissing, drift }) =>
    isMissing ? planned.is_ca !== true : drift("key_sha256") === undefined,
  // The image of a container is read as an ID if its tag has moved.
  container: ({ planned, keepsVersions, drift }) => {
    const hasDigest = String(planned.image).includes("@sha256:");
    if (hasDigest) return true;
    return keepsVersions && !/^[0-9a-f]{12}$/.test(drift("image") ?? "");
  },
  compose: ({ keepsVersions }) => keepsVersions,
};

const readPlain = (value: Value) => toPlain(unmarkDeep(value).value);

/**
 * Returns what a change could do beyond restoring its object, or undefined if it does nothing else. The caller has
 * established that drift causes the change. A type that is no kind, such as `terraform_data`, may run any script.
 */
export function findRepairRisk(change: ActionChange & { readonly role?: string | undefined }) {
  const { type, role, decision, before, after } = change;
  const risk = findSafety(type)?.repair ?? "script";
  if (risk === "handler") return role === "handler" ? undefined : "script";
  if (risk === "none") return undefined;
  const isSafe = risk === "data" ? exists : safeRepairs[type.replace(/^conn3x_/, "") as BuiltInKindName];
  if (isSafe === undefined || isNull(after)) return risk;
  const repair: Repair = {
    planned: readPlain(after) as PlainObject,
    isMissing: decision.action !== "update",
    isTriggered: decision.reasons.some(({ kind }) => kind === "triggers"),
    keepsVersions: decision.keepsVersions === true,
    drift: (name) =>
      decision.drift.some(({ path }) => getRootName(path) === name)
        ? String(readPlain(getFields(before)!.get(name)!))
        : undefined,
  };
  return isSafe(repair) ? undefined : risk;
}
