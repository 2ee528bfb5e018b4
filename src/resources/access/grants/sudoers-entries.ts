/** @module Splits a sudoers(5) file into its grants and the statements whose removal could widen access. */
import { collapseSpace, type GrantEntry, type Statement } from "./grant-entry.ts";

/** Matches a comment or an entry, with its continuation lines. A `#` before a digit starts a numeric ID. */
const entryPattern = /[ \t]*#(?!-?\d|include(?:dir)?\s).*\n?|(?:\\[ \t]*\n|[^\n])+\n?|\n/g;

const isComment = (entry: string): boolean => /^\s*(?:$|#(?!-?\d|include(?:dir)?\s))/.test(entry);

const directives: readonly (readonly [pattern: RegExp, description: string])[] = [
  [/^\s*Defaults[\s:@!>]/, "Defaults"],
  [/^\s*(?:User|Runas|Host|Cmn?d)_Alias\s/, "an alias"],
  [/^\s*[#@]include/, "an include"],
];

/** Matches a `Cmnd_Spec` after its separator, and captures the next host list, the `Runas_Spec`, the tags and the command. */
const commandPattern =
  /(?:,|(?:^|:)((?:\\.|"[^"]*"|[^\\="])+)=)\s*(\([^)]*\))?\s*((?:[A-Z_]+\s*=\s*\S+\s+)*(?:(?:NO)?(?:PASSWD|EXEC|SETENV|FOLLOW|MAIL|INTERCEPT|LOG_INPUT|LOG_OUTPUT)\s*:\s*)*)((?:sha\d+:|\s\^(?:\\.|[^\\$])*\$|\\.|[^\\,:#])+)/gy;

/** Matches an option such as `CWD=/` or a tag such as `NOPASSWD:`, and captures the name of the one or the other. */
const tagPattern = /([A-Z_]+)\s*=\s*\S+|(?:NO)?([A-Z_]+)\s*:/g;

/** Returns the members of a user list. A list with a negation has another meaning in pieces, so it stays whole. */
function splitUsers(list: string): readonly string[] {
  const members = (list.match(/(?:\\.|"[^"]*"|[^,])+/g) ?? []).map((member) => member.trim());
  return members.some((member) => member.startsWith("!")) ? [members.join(",")] : members;
}

/** Splits a rule by command and user. A command inherits the `Runas_Spec`, options and tags of the previous one. */
function splitRule(rule: string): readonly Statement[] {
  const line = rule.replace(/\\[ \t]*\n/g, " ").trim();
  const users = /^(?:\\.|"[^"]*"|\s*,\s*|\S)*/.exec(line)![0];
  const tags = new Map<string, string>();
  let hosts = "";
  let runAs = "";
  return [...line.slice(users.length).matchAll(commandPattern)].flatMap((match): readonly Statement[] => {
    const [, nextHosts, nextRunAs, nextTags = "", command = ""] = match;
    if (nextHosts !== undefined) {
      hosts = nextHosts.trim();
      runAs = "";
      tags.clear();
    }
    runAs = nextRunAs ?? runAs;
    for (const [text, option, tag] of nextTags.matchAll(tagPattern))
      tags.set(option ?? tag!, text.replace(/\s/g, ""));
    const format = (user: string, prefix: readonly string[]) =>
      `${user} ${hosts} = ${[...prefix, command.trim()].filter(Boolean).join(" ")}\n`;
    // Tags have no effect on a negated command.
    if (command.startsWith("!")) {
      const text = format(users, [runAs]);
      return [{ id: collapseSpace(text), text, description: "a negated command" }];
    }
    // The options must precede the tags.
    const ordered = [...tags.values()].sort((a, b) => Number(b.includes("=")) - Number(a.includes("=")));
    return splitUsers(users).map((user) => {
      const id = collapseSpace(format(user, [runAs.replace(/\s/g, "") || "(root)", ...ordered.toSorted()]));
      return { id, text: format(user, [runAs, ...ordered]), description: "a sudo rule", grant: id };
    });
  });
}

function listStatements(text: string): readonly Statement[] {
  if (isComment(text)) return [];
  const [, directive] = directives.find(([pattern]) => pattern.test(text)) ?? [];
  const rules = directive === undefined ? splitRule(text) : [];
  if (rules.length > 0) return rules;
  return [{ id: collapseSpace(text), text, description: directive ?? "an unrecognised entry" }];
}

/** Parses a sudoers file. The texts of the entries add up to the whole file. */
export const parseSudoersEntries = (text: string): readonly GrantEntry[] =>
  (text.match(entryPattern) ?? []).map((entry) => ({ text: entry, statements: listStatements(entry) }));
