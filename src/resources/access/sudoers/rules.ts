/** @module Renders a sudoers(5) file from a step's settings, and lists the accounts that its rule refers to. */

import type { Claim } from "../../framework/index.ts";
import { knownStrings, needAccount, type Planned, type Settings } from "../../framework/index.ts";
import type { renderedFrom, SudoersSettings } from "./schema.ts";

/** Matches a program whose arguments are one regular expression, which ends at its first unescaped `$`. */
const regexpCommand = /^(!?(?:\/(?:\\.|[^\\ ])+|sudoedit) +)(\^(?:\\.|[^\\$])*\$)$/;

const escapeMatches = (text: string, special: RegExp): string =>
  text.replace(special, (one) => one.padStart(2, "\\"));

/**
 * Escapes the characters of a command that are special in sudoers. In a regular expression, only `#` is special, and
 * sudo passes any other backslash on to regcomp(3). See "Regular expressions" in sudoers(5).
 */
function escapeCommand(command: string): string {
  const [, literal = command, regexp = ""] = regexpCommand.exec(command) ?? [];
  return escapeMatches(literal, /\\.|[,:=#]/g) + escapeMatches(regexp, /\\.|#/g);
}

/** Renders the content of a sudoers file from a step's settings. */
export function renderSudoers(
  settings: Pick<Settings<SudoersSettings>, (typeof renderedFrom)[number]>,
): string {
  const { content, run_as, nopasswd, setenv } = settings;
  // Older versions of sudo reject a file that does not end with a newline.
  if (content !== null) return content.endsWith("\n") ? content : `${content}\n`;
  const users = (settings.users ?? [])
    // "#" starts a comment unless it introduces a numeric ID.
    .map((name) => name.replace(/[\\ ,:=()"]|#(?!-?\d+$)/g, "\\$&"))
    .join(",");
  const commands = (settings.commands ?? []).map(escapeCommand);
  const tags = `${nopasswd ? "NOPASSWD: " : ""}${setenv ? "SETENV: " : ""}`;
  return [
    ...(settings.defaults ?? []).map((one) => `Defaults${users && `:${users}`} ${one}\n`),
    ...(commands.length === 0 ? [] : [`${users} ALL=(${run_as}) ${tags}${commands.join(", ")}\n`]),
  ].join("");
}

/**
 * Returns the users and groups that a rule refers to by name. Aliases, `ALL`, numeric IDs and netgroups are skipped.
 */
export function listRuleAccounts(
  users: Planned<SudoersSettings>["users"],
  runAs: string | undefined,
): readonly Claim[] {
  const [asUsers = "", asGroups = ""] = runAs?.split(":") ?? [];
  const toRequirements = (attribute: string, defaultType: "user" | "group", members: readonly string[]) =>
    members.flatMap((member): Claim[] => {
      const [, sign, name] = /^!?(%?)([a-z_][\w.@$ -]*)$/.exec(member.trim()) ?? [];
      return name === undefined ? [] : [needAccount(sign ? "group" : defaultType, name, attribute)];
    });
  return [
    ...toRequirements("users", "user", knownStrings(users)),
    ...toRequirements("run_as", "user", asUsers.split(",")),
    ...toRequirements("run_as", "group", asGroups.split(",")),
  ];
}
