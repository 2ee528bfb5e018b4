/**
 * @module Checks whether a sudoers(5) file allows the SSH user to run a shell, which Conn3x needs for privilege
 * escalation. The result is only used for a warning, so the check is approximate: it ignores host lists and only
 * resolves command aliases from the same file.
 */

/**
 * Whether a sudoers file lets a user run a shell with sudo. `none` means that the file has no matching rule, so the
 * result depends on other files. `denied` overrides any rules in earlier files.
 */
export type SudoShellAccess = "none" | "denied" | "with password" | "without password";

/**
 * Determines whether a sudoers file lets the SSH user run `/bin/sh`, and whether a password is required. The last
 * matching rule wins.
 *
 * @param names the SSH user's name and group names, with each group prefixed by `%`
 * @param becomeUser the user that the shell runs as
 */
export function findGrant(text: string, names: readonly string[], becomeUser = "root"): SudoShellAccess {
  const shells = ["ALL", "/bin/sh", "/usr/bin/sh"];
  let grant: SudoShellAccess = "none";
  let hasNoExec = false;
  for (const line of splitSudoersLines(text)) {
    const [, alias, members = ""] = /^Cmn?d_Alias\s+(\w+)\s*=\s*(.*)$/.exec(line) ?? [];
    const [, scope = "ALL", options] = /^Defaults(?::(\S+))?\s+(.*)$/.exec(line) ?? [];
    const [, users = "", commands = ""] = /^([^#\s]\S*)\s+[^\s=]+\s*=(.*)$/.exec(line) ?? [];
    if (alias !== undefined) {
      if (matchList(members, shells)) shells.push(alias);
    } else if (options !== undefined) {
      if (matchList(scope, ["ALL", ...names])) hasNoExec = matchList(options, ["noexec"]) ?? hasNoExec;
    } else if (matchList(users, ["ALL", ...names])) {
      grant = findCommandGrant(commands, shells, becomeUser) ?? grant;
    }
  }
  return hasNoExec ? "denied" : grant;
}

/** Returns the logical lines of a sudoers file, without comments and without white space around commas. */
export const splitSudoersLines = (text: string): readonly string[] =>
  text
    .replaceAll("\\\n", " ")
    .split("\n")
    .map((line) =>
      line
        .replace(/(?:^|\s)#(?!\d).*/, "")
        .replace(/\s*,\s*/g, ",")
        .trim(),
    );

/**
 * Matches names against a comma-separated sudoers list, in which the last match wins. Returns true for a match, false
 * for a negated match such as `!alice`, and undefined if nothing matches.
 */
export function matchList(list: string, names: readonly string[]): boolean | undefined {
  const member = list.split(",").findLast((one) => names.includes(one.replace(/^!\s*/, "").trim()));
  return member === undefined ? undefined : !member.startsWith("!");
}

/**
 * Determines whether the commands in one sudoers rule allow running a shell. Returns undefined if none of them matches
 * a shell. A run-as user and tags such as `NOPASSWD:` also apply to later commands in the list until they are
 * overridden (see Tag_Spec in sudoers(5)).
 */
function findCommandGrant(
  commands: string,
  shells: readonly string[],
  becomeUser: string,
): SudoShellAccess | undefined {
  let grant: SudoShellAccess | undefined;
  let runAs = "root";
  const tags: string[] = [];
  const specification = /\s*(?:\(([^)]*)\))?\s*((?:[A-Z_]+\s*:\s*)*)((?:\\.|[^\\,])+)/g;
  for (const [, users = runAs, tagList = "", command = ""] of commands.matchAll(specification)) {
    runAs = users.split(":")[0]!.trim();
    tags.push(...tagList.split(/\W+/));
    const isAllowed = matchList(command, shells);
    if (isAllowed === undefined || !matchList(runAs, ["ALL", becomeUser])) continue;
    const isOff = (tag: string) => tags.lastIndexOf(`NO${tag}`) > tags.lastIndexOf(tag);
    if (!isAllowed || isOff("EXEC")) grant = "denied";
    else grant = isOff("PASSWD") ? "without password" : "with password";
  }
  return grant;
}
