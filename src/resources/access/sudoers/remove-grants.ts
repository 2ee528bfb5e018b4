/** @module Removes the grants from a sudoers(5) file, and keeps the entries whose removal could widen access. */

/** Matches a comment or an entry, with its continuation lines. A `#` before a digit starts a numeric ID. */
const entryPattern = /[ \t]*#(?!-?\d|include(?:dir)?\s).*\n?|(?:\\[ \t]*\n|[^\n])+\n?|\n/g;

const isComment = (entry: string): boolean => /^\s*(?:$|#(?!-?\d|include(?:dir)?\s))/.test(entry);

const isRule = (entry: string): boolean =>
  !isComment(entry) && !/^\s*(?:Defaults[\s:@!>]|(?:User|Runas|Host|Cmn?d)_Alias\s|[#@]include)/.test(entry);

/** Matches a `Cmnd_Spec` after its separator, and captures the next host list, the `Runas_Spec` and the command. */
const commandPattern =
  /(?:,|(?:^|:)((?:\\.|"[^"]*"|[^\\="])+)=)\s*(\([^)]*\))?\s*(?:[A-Z_]+\s*=\s*\S+\s+)*(?:(?:NO)?(?:PASSWD|EXEC|SETENV|FOLLOW|MAIL|INTERCEPT|LOG_INPUT|LOG_OUTPUT)\s*:\s*)*((?:sha\d+:|\s\^(?:\\.|[^\\$])*\$|\\.|[^\\,:#])+)/gy;

/** Splits a rule into one rule for each command. Tags are omitted, because they have no effect on a negated command. */
function splitRule(rule: string): readonly { readonly text: string; readonly isDenial: boolean }[] {
  let [users, subject, runAs] = ["", "", ""];
  const line = rule.replace(/\\[ \t]*\n/g, " ").trim();
  return [...line.matchAll(commandPattern)].map(([, hosts, target, command = ""]) => {
    if (hosts !== undefined) [subject, runAs] = [`${users}${hosts.trim()}`, ""];
    users ||= /^(?:\\.|"[^"]*"|\s*,\s*|\S)*\s?/.exec(subject)![0];
    runAs = target ?? runAs;
    return { text: `${subject} = ${`${runAs} ${command}`.trim()}\n`, isDenial: command.startsWith("!") };
  });
}

const grants = (entry: string): boolean =>
  isRule(entry) && splitRule(entry).some(({ isDenial }) => !isDenial);

/** Checks whether a file has a rule with a command that is not negated. */
export const hasGrant = (text: string): boolean => (text.match(entryPattern) ?? []).some(grants);

/** Returns a file without its grants, or undefined if only comments would remain. */
export function removeGrants(text: string): string | undefined {
  const entries = (text.match(entryPattern) ?? []).flatMap((entry) =>
    grants(entry) ? splitRule(entry).flatMap((rule) => (rule.isDenial ? rule.text : [])) : entry,
  );
  return entries.every(isComment) ? undefined : entries.join("");
}
