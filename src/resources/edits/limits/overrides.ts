/**
 * @module Finds the lines of other files that keep a limit from taking effect. pam_limits cannot report the limits of a
 * user without a login, so this follows parse_config_file() in pam_limits.c. A line for a more specific domain, such as
 * one member of a group, is an intended exception.
 */
import {
  type Diagnostic,
  excerpt,
  knownEntries,
  type Planned,
  type SiblingLine,
  warningAt,
} from "../../framework/index.ts";
import { type LimitsSettings, limitsPath } from "./schema.ts";

const mainFile = "/etc/security/limits.conf";

/** Shell patterns for the files that pam_limits reads. */
export const limitsFiles = `${mainFile} ${limitsPath("*")}`;

type Limits = Pick<Planned<LimitsSettings>, "name" | "domain" | "soft" | "hard">;

/** Returns the number that a limit stands for. */
const toAmount = (value: string): number =>
  /^(?:-1|unlimited|infinity)$/i.test(value) ? Infinity : Number(value);

/** Returns a warning for each of `soft` and `hard` if another file overrides one of its limits. */
export function warnOfOverrides(
  limits: Limits,
  siblings: readonly SiblingLine[] = [],
): readonly Diagnostic[] {
  const own = limitsPath(limits.name);
  // pam_limits reads the main file first, and then the others in the order of the C locale.
  const rows = siblings
    .map(({ path, text }) => {
      const [domain, type, item, value] = text
        .replace(/\s*#.*/, "")
        .toLowerCase()
        .split(/\s+/);
      const order = path === mainFile ? "" : path;
      return { path, order, type, item, value, applies: domain && text.split(/\s/, 1)[0] === limits.domain };
    })
    .filter(({ path, applies }) => applies && path !== own)
    .sort((a, b) => Number(a.order > b.order) - Number(a.order < b.order));
  const findLast = (type: string, item: string) =>
    rows.findLast((row) => row.item === item && row.value !== undefined && [type, "-"].includes(row.type!));
  const exemption = rows.find(({ type, item }) => type === "-" && item === undefined);

  function findCause(type: "soft" | "hard", item: string, value: string): string | undefined {
    if (exemption !== undefined && limits.domain !== "*")
      return `${excerpt(exemption.path)} exempts the same domain from all limits.`;
    const last = findLast(type, item);
    if (last !== undefined && last.order > own && toAmount(last.value!) !== toAmount(value))
      return `${excerpt(last.path)} sets another ${type} limit for ${item}, and takes precedence because pam_limits reads it later.`;
    const setsHard = knownEntries(limits.hard).some(([name]) => name === item);
    const cap = setsHard || item === "nice" || item === "priority" ? undefined : findLast("hard", item);
    return cap !== undefined && toAmount(cap.value!) < toAmount(value)
      ? `${excerpt(cap.path)} sets a hard limit for ${item} that is lower than the soft limit, and therefore caps it.`
      : undefined;
  }

  return (["soft", "hard"] as const).flatMap((type) => {
    const causes = knownEntries(limits[type]).flatMap(([item, value]) => findCause(type, item, value) ?? []);
    if (causes.length === 0) return [];
    const detail = `${causes[0]} Remove that line, or change the limit in that file.`;
    return [warningAt(type, "limit-overridden", "Another file overrides the limit", detail)];
  });
}
