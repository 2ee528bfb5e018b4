/**
 * @module Warns if sudo does not use a file in `/etc/sudoers.d` as it is written. The lines of the other files only
 * decide whether an override is possible. In that case, sudo's own parser provides the policy.
 */
import {
  buildAccountsScript,
  buildSectionsScript,
  type Diagnostic,
  excerpt,
  type Probe,
  parseAccounts,
  type Sections,
  type SiblingLine,
  script,
  warningAt,
} from "../../framework/index.ts";
import { findOverride, parsePolicy } from "./policy.ts";

const mainFile = "/etc/sudoers";

/** Shell patterns for the files that sudo reads by default. */
export const sudoersFiles = `${mainFile} /etc/sudoers.d/*`;

const isInclude = ({ path, text }: SiblingLine): boolean =>
  path === mainFile && /^[#@]includedir\s.*sudoers\.d/.test(text);

/** Returns a warning if `/etc/sudoers` is readable and does not include `/etc/sudoers.d`. */
export function warnIfNotIncluded(siblings: readonly SiblingLine[] = []): readonly Diagnostic[] {
  if (siblings.some(isInclude) || !siblings.some(({ path }) => path === mainFile)) return [];
  const detail =
    'The file /etc/sudoers on the host does not contain the line "@includedir /etc/sudoers.d", so sudo ignores this rule. Add that line in an earlier step.';
  return [warningAt("name", "sudoers-rule-ineffective", "Sudoers rule has no effect", detail)];
}

/** Returns the users that a line starts with. `Defaults` lines and includes yield their keyword. */
const listSubjects = ({ text }: SiblingLine): readonly string[] =>
  /^(?:$|#(?!\d|include))/.test(text) ? [] : text.split(/(?<![,\\\s])\s+(?![,\s])/, 1)[0]!.split(/\s*,\s*/);

const isUserName = (subject: string): boolean => /^[a-z_][\w.@$-]*$/.test(subject);

/** Returns the files that sudo reads after the given one, and that have a line that may concern the same users. */
export function listLaterFiles(own: string, siblings: readonly SiblingLine[] = []): readonly string[] {
  const subjects = siblings.filter(({ path }) => path === own).flatMap(listSubjects);
  const mayOverlap = (subject: string) =>
    subjects.includes(subject) ||
    !isUserName(subject) ||
    subjects.some((one) => /^[A-Z#][A-Z\d_]*$/.test(one));
  const include = siblings.findIndex(isInclude);
  const isLater = ({ path }: SiblingLine, i: number) =>
    path === mainFile ? i > include : path > own && !/\/[^/]*(?:\.[^/]*|~)$/.test(path);
  const lines = siblings.filter((line, i) => isLater(line, i) && listSubjects(line).some(mayOverlap));
  return include === -1 || subjects.length === 0 ? [] : [...new Set(lines.map(({ path }) => path))];
}

/** Returns the query that converts a file and the complete policy. Hosts with sudo-rs do not have the program. */
export const buildPolicyProbe = (own: string): Probe => ({
  type: "script",
  hidesResponse: true,
  script: buildSectionsScript(
    buildAccountsScript([], []),
    script`for f in ${own} ${mainFile}; do c3x_section policy; cvtsudoers -c /dev/null -e -f json "$f" 2>/dev/null; done`,
  ),
});

/** Parses the response to {@link buildPolicyProbe}, and describes the effect of an overriding rule if there is one. */
export function findPolicyOverride(sections: Sections): string | undefined {
  const [own, all] = sections.all("policy").map(parsePolicy);
  return own && all && findOverride(own, all, parseAccounts(sections));
}

/** Returns the warning for the result of {@link findPolicyOverride}. It quotes no rule, because rules may be sensitive. */
export const overrideWarning = (own: string, override: string, files: readonly string[]): Diagnostic =>
  warningAt(
    "name",
    "sudoers-rule-overridden",
    "A later rule overrides the sudoers file",
    `sudo uses the last matching rule, and a rule that it reads after ${own} ${override}. Check ${files.slice(0, 5).map(excerpt).join(" and ")}. Remove the later rule, or choose a name that sorts after its file.`,
  );
