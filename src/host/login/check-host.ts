/** @module Validates the address and SSH settings of each host in a `circuit` block's `hosts` argument. */
import type { Diagnostic, DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { findClosestName } from "../../diagnostics/suggestions.ts";
import {
  emptyAddressError,
  invalidAddressError,
  invalidGroupNameError,
  invalidGroupsError,
  invalidHostError,
  invalidZoneError,
  isHostName,
  isZoneName,
  missingAddressError,
  nameSettingError,
} from "./host-problems.ts";
import { checkJumpHosts, checkOneJumpPath, warnOfRepeatedJumpHosts } from "./jump-host-settings.ts";
import { checkSshSetting, hostSettings } from "./setting-names.ts";
import type { UnvalidatedSshAttribute, UnvalidatedSshSettingValue } from "./unvalidated-ssh-settings.ts";

/** A callback that receives a problem with a host. `setting` is undefined if the problem concerns the whole host. */
export type HostProblemReporter = (problem: Diagnostic, setting?: string) => void;

/**
 * Validates one entry in the `hosts` argument of a `circuit` block.
 *
 * @param ownName the host's name. If provided, the entry may repeat it in a `name` attribute.
 * @returns the names of the settings that have invalid values. Unrecognised settings are reported but not returned.
 */
export function checkHost(
  host: UnvalidatedSshSettingValue,
  report: HostProblemReporter,
  ownName?: string,
): ReadonlySet<string> {
  if (host.kind === "unknown") return new Set();
  if (host.kind === "string") return checkAddress(host, report);
  if (host.entries !== undefined) return checkHostObject(host.entries, host, report, ownName);
  report(invalidHostError(host.description, { range: host.range }));
  return onlyAddress;
}

const onlyAddress: ReadonlySet<string> = new Set(["address"]);

function checkHostObject(
  entries: readonly UnvalidatedSshAttribute[],
  host: UnvalidatedSshSettingValue,
  report: HostProblemReporter,
  ownName: string | undefined,
): ReadonlySet<string> {
  const unusable = new Set<string>();
  const misspelt = checkNames(entries, report, ownName);
  const reportUnusable = (problem: Diagnostic, setting: string): void => {
    unusable.add(setting);
    report(problem, setting);
  };
  for (const { name, value } of entries) {
    if (name === "address") for (const setting of checkAddress(value, report)) unusable.add(setting);
    if (name === "groups") checkGroups(value, (problem) => reportUnusable(problem, name));
    if (name === "zone" && !isValidZone(value))
      reportUnusable(invalidZoneError({ range: value.range }), name);
    // An unrecognised setting in a bastion is reported as an error, but the rest of the bastion can still be used.
    if (name === "bastion")
      checkJumpHosts(
        value,
        (problem) => reportUnusable(problem, name),
        (problem) => report(problem, name),
      );
  }
  checkOneJumpPath(entries, reportUnusable);
  // Each host is checked twice, as HCL source and again after evaluation. Warn only the first time, to avoid
  // duplicates.
  if (host.isFromSource) warnOfRepeatedJumpHosts(entries, report);
  if (entries.some(({ name }) => name === "address")) return unusable;
  if (!misspelt) report(missingAddressError({ range: host.range }));
  return unusable.add("address");
}

/** Reports unknown setting names, and returns whether one of them looks like a misspelling of `address`. */
function checkNames(
  entries: readonly UnvalidatedSshAttribute[],
  report: HostProblemReporter,
  ownName: string | undefined,
): boolean {
  let misspelt = false;
  for (const { name, nameRange, value } of entries) {
    if (name === undefined) continue;
    if (name === "name") {
      if (ownName === undefined || value.text !== ownName)
        report(nameSettingError({ range: nameRange }), name);
    } else if (
      !checkSshSetting(name, nameRange, hostSettings, "a host", (problem) => report(problem, name))
    ) {
      misspelt ||= findClosestName(name, hostSettings) === "address";
    }
  }
  return misspelt;
}

/** Checks that a host's `groups` setting is a list or set of valid group names. */
function checkGroups(
  { kind, items, description, range }: UnvalidatedSshSettingValue,
  report: DiagnosticCallback,
): void {
  if (kind === "unknown" || kind === "null") return;
  if (items === undefined) report(invalidGroupsError(description, { range }));
  for (const group of items ?? []) {
    if (group.kind === "unknown") continue;
    if (group.kind !== "string") report(invalidGroupNameError(group.description, { range: group.range }));
    else if (!isHostName(group.text!))
      report(invalidGroupNameError(quoted(group.text!), { range: group.range }));
  }
}

const isValidZone = ({ kind, text = "" }: UnvalidatedSshSettingValue): boolean =>
  kind === "unknown" || kind === "null" || (kind === "string" && isZoneName(text));

function checkAddress(address: UnvalidatedSshSettingValue, report: HostProblemReporter): ReadonlySet<string> {
  const problem = findAddressProblem(address);
  if (problem === undefined) return new Set();
  report(problem, "address");
  return onlyAddress;
}

function findAddressProblem({
  kind,
  text = "",
  description,
  isFromSource,
  range,
}: UnvalidatedSshSettingValue): Diagnostic | undefined {
  switch (kind) {
    case "unknown":
      return undefined;
    case "null":
      return isFromSource ? invalidAddressError(description, { range }) : missingAddressError({ range });
    case "string":
      return text.trim() === "" ? emptyAddressError({ range }) : undefined;
    default:
      return invalidAddressError(description, { range });
  }
}
