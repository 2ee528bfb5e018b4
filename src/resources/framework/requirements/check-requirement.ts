/**
 * @module Checks a step's prerequisites during planning, so that a missing user or a full disk is reported before any
 * change is made (rule P4).
 */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { findClosestName, suggestText } from "../../../diagnostics/suggestions.ts";
import type { Claim } from "../../../model/claim.ts";
import { splitSegment } from "../../../model/key.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain-data.ts";
import type { ReadResult } from "../fact-query.ts";
import { toObjectRequest } from "../hook-requests.ts";
import type { StepKind } from "../kind.ts";
import type { LocalFiles } from "../local-file.ts";
import type { PlannedClaims } from "../plan-context.ts";
import { listClaimedNames } from "../plan-context.ts";
import type { RequirementFacts, RequirementQueryKey } from "./facts.ts";

/**
 * The minimum file size in bytes for which the plan checks free disk space. For smaller files, the extra query is not
 * worthwhile.
 */
export const spaceCheckThreshold = 1024 * 1024;

/** Marks a user or group as one without which the step can succeed. The plan only warns if its name looks like a typo. */
export const asOptional = (need: Claim): Claim => ({ ...need, isInitialOnly: true });

/** A `needs` claim that the plan checks on the host. The value of a claim on `space:PATH` is a number of bytes. */
export type Requirement = RequirementQueryKey & Pick<Claim, "setting" | "value" | "isInitialOnly">;

/** Returns the users, groups and disk space that a step needs. */
export const listRequirements = (
  kind: StepKind,
  object: PlainObject,
  localFiles: LocalFiles,
): readonly Requirement[] =>
  (
    kind.occupies.claims?.({ ...toObjectRequest(kind, object), realNames: undefined, localFiles }) ?? []
  ).flatMap((claim) => {
    if (claim.role !== "needs" || claim.key.length !== 1) return [];
    const [type, name] = splitSegment(claim.key[0]!);
    return type === "user" || type === "group" || type === "space" ? [{ ...claim, type, name }] : [];
  });

/**
 * Returns the diagnostics for a requirement that the host does not meet, or an empty list if it is met or could not be
 * checked.
 *
 * @param found the result of querying the requirement
 * @param othersChange whether the run makes other changes to the host, which may satisfy the requirement
 */
export function reportUnmetRequirement(
  need: Requirement,
  found: ReadResult<RequirementFacts>,
  othersChange: boolean,
  plannedClaims?: PlannedClaims,
): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const attribute = { attribute: at(need.setting) };
  const { facts } = found;
  if (need.type === "space") {
    if (facts.type !== "space" || Number(need.value) <= facts.bytes) return [];
    const diagnostic = othersChange ? warningDiagnostic : errorDiagnostic;
    const detail = `${need.name} requires ${formatSize(Number(need.value))}, but its file system on the host has only ${formatSize(facts.bytes)} free. Free up space, or choose another path.`;
    return [diagnostic("insufficient-space", "Not enough disk space", detail, attribute)];
  }
  if (facts.type === "space" || facts.exists) return [];
  if (/^\d+$/.test(need.name))
    return facts.nearest === undefined ? [] : [numericIdWarning(need, facts.nearest)];
  // Creating a user also creates a group with the same name.
  const types = need.type === "user" ? ["user"] : ["group", "user"];
  const plannedNames = types.map((type) => listClaimedNames(plannedClaims, type));
  if (plannedNames.some((names) => names.has(need.name))) return [];
  const suggestedName =
    findClosestName(
      need.name,
      plannedNames.flatMap((names) => [...names]),
    ) ?? facts.nearest;
  // A package or command may still create the account during the apply, so warn only if the name looks like a typo.
  const mayBeRight = othersChange || need.isInitialOnly === true;
  if (mayBeRight && suggestedName === undefined) return [];
  const advice =
    suggestedName === undefined
      ? "Create it in an earlier step, or use an existing one."
      : suggestText(quoted(suggestedName));
  const diagnostic = mayBeRight ? warningDiagnostic : errorDiagnostic;
  return [
    diagnostic(
      need.type === "user" ? "unknown-user" : "unknown-group",
      `Unknown ${need.type}`,
      `The ${need.type} ${need.name} does not exist on the host. ${advice}`,
      attribute,
    ),
  ];
}

/**
 * Returns a warning that suggests a name instead of a numeric ID, because names are more likely to be consistent across
 * hosts.
 */
const numericIdWarning = (
  { type, name, setting: attribute }: Requirement,
  suggestedName: string,
): Diagnostic => ({
  ...warningDiagnostic(
    "numeric-id-has-name",
    `Numeric ${type} ID has a name`,
    `On this host, ${type} ID ${name} belongs to ${quoted(suggestedName)}, but on other hosts it may belong to a different ${type}. To select the same ${type} on every host, set ${attribute} = ${quoted(suggestedName)}.`,
    { attribute: at(attribute) },
  ),
  withoutValues: `On this host, the ID in ${attribute} belongs to a named ${type}, but on other hosts it may belong to a different ${type}. To select the same ${type} on every host, use its name instead of the ID.`,
});

/** Formats a number of bytes with a binary unit, such as `1.5 GiB`. */
function formatSize(bytes: number): string {
  const units = ["bytes", "KiB", "MiB", "GiB", "TiB"];
  const power = bytes < 1024 ? 0 : Math.min(units.length - 1, Math.floor(Math.log2(bytes) / 10));
  const amount = bytes / 1024 ** power;
  return `${power === 0 ? amount : amount.toFixed(1)} ${units[power]}`;
}
