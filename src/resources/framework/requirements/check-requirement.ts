/**
 * @module Checks a step's prerequisites during planning, so that a missing user or a full disk is reported before any
 * change is made (rule P4).
 */
import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { quoted } from "../../../diagnostics/quote-names.ts";
import { findClosestName, suggestText } from "../../../diagnostics/suggestions.ts";
import { at } from "../../../values/path.ts";
import type { ReadResult } from "../fact-query.ts";
import type { AccountRequirement, PlanContext, Requirement } from "../kind.ts";
import type { RequirementFacts } from "./facts.ts";

/**
 * The minimum file size in bytes for which the plan checks free disk space. For smaller files, the extra query is not
 * worthwhile.
 */
export const spaceCheckThreshold = 1024 * 1024;

/** Marks a required user or group as optional, so that a plan reports at most a warning if it is missing. */
export const asOptional = (need: AccountRequirement): AccountRequirement => ({ ...need, optional: true });

/**
 * Returns the diagnostics for a requirement that the host does not meet, or an empty list if it is met or could not be
 * checked.
 *
 * @param found the result of querying the requirement
 * @param object the result of reading the step's own object
 * @param othersChange whether the run makes other changes to the host, which may satisfy the requirement
 */
export function reportUnmetRequirement<F>(
  need: Requirement<F>,
  found: ReadResult<RequirementFacts>,
  object: ReadResult<F>,
  othersChange: boolean,
  provided?: PlanContext["provided"],
): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const attribute = { attribute: at(need.attribute) };
  const { facts } = found;
  if (need.type === "space") {
    if (facts.type !== "space" || need.bytes <= facts.bytes || need.isMet(object)) return [];
    const diagnostic = othersChange ? warningDiagnostic : errorDiagnostic;
    const detail = `${need.path} requires ${formatSize(need.bytes)}, but its file system on the host has only ${formatSize(facts.bytes)} free. Free up space, or choose another path.`;
    return [diagnostic("insufficient-space", "Not enough disk space", detail, attribute)];
  }
  if (facts.type === "space" || facts.exists) return [];
  if (/^\d+$/.test(need.name))
    return facts.nearest === undefined ? [] : [numericIdWarning(need, facts.nearest)];
  // Creating a user also creates a group with the same name.
  const types = need.type === "user" ? ["conn3x_user"] : ["conn3x_group", "conn3x_user"];
  const plannedNames = types.map((type) => provided?.(type) ?? new Set<string>());
  if (plannedNames.some((names) => names.has(need.name))) return [];
  const suggestedName =
    findClosestName(
      need.name,
      plannedNames.flatMap((names) => [...names]),
    ) ?? facts.nearest;
  // A package or command may still create the account during the apply, so warn only if the name looks like a typo.
  const mayBeRight = othersChange || need.optional === true;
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
  { type, name, attribute }: AccountRequirement,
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
