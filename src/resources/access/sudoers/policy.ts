/**
 * @module Compares one sudoers file with the complete policy of a host. Both are parsed by cvtsudoers(1), which follows
 * includes, skips the files that sudo skips and expands aliases. See "JSON output format" in its manual.
 */
import { type AccountDatabase, listUserGroups } from "../../framework/index.ts";

/** An element of a list in the JSON output, such as `{ "username": "alice", "negated": true }`. */
type Member = Readonly<Record<string, unknown>>;

/** A command of a rule, with the users, hosts and tags that apply to it. */
interface CommandRule {
  readonly users: readonly Member[];
  readonly isForAllHosts: boolean;
  readonly runAs: readonly Member[];
  readonly command: string;
  readonly outcome: "denied" | "with password" | "without password";
}

/** The rules and the options of a policy, in the order in which sudo reads them. */
export interface Policy {
  readonly rules: readonly CommandRule[];
  /** The last value of each option as JSON, keyed by the option and its binding. List operations are omitted. */
  readonly defaults: ReadonlyMap<string, string>;
}

const listMembers = (list: unknown): readonly Member[] =>
  Array.isArray(list) ? list.filter((one) => typeof one === "object" && one !== null) : [];

/** Parses the output of `cvtsudoers -e -f json`. Returns undefined if the program has failed. */
export function parsePolicy(json: string | undefined): Policy | undefined {
  let root: Member | undefined;
  try {
    [root] = listMembers([JSON.parse(json ?? "")]);
  } catch {
    return undefined;
  }
  const defaults = listMembers(root?.Defaults).flatMap(({ Binding, Options }) =>
    listMembers(Options)
      .filter((option) => !("operation" in option))
      .flatMap(Object.entries)
      .map(([name, value]) => [JSON.stringify([name, Binding]), JSON.stringify(value)] as const),
  );
  return { rules: listMembers(root?.User_Specs).flatMap(parseUserSpec), defaults: new Map(defaults) };
}

const parseUserSpec = ({ User_List, Host_List, Cmnd_Specs }: Member): readonly CommandRule[] =>
  listMembers(Cmnd_Specs).flatMap(({ runasusers = [{ username: "root" }], Options, Commands }) => {
    const isFree = listMembers(Options).some(({ authenticate }) => authenticate === false);
    return listMembers(Commands).map(({ command, negated }) => ({
      users: listMembers(User_List),
      isForAllHosts: matchesList(listMembers(Host_List), ({ hostname }) => hostname === "ALL"),
      runAs: listMembers(runasusers),
      command: String(command),
      outcome: negated ? "denied" : isFree ? "without password" : "with password",
    }));
  });

/** Checks whether a list matches. The last matching element decides. */
function matchesList(list: readonly Member[], matches: (member: Member) => boolean): boolean {
  const last = list.findLast(matches);
  return last !== undefined && !last.negated;
}

/** Checks whether a list includes a user, or all members of a group. */
function includesAccount(list: readonly Member[], account: Member, database: AccountDatabase): boolean {
  const name = String(account.username ?? "");
  const groups: readonly unknown[] = listUserGroups(database, name);
  return matchesList(
    list,
    ({ negated: _, ...member }) =>
      member.username === "ALL" ||
      JSON.stringify(member) === JSON.stringify(account) ||
      groups.includes(member.usergroup) ||
      (member.userid !== undefined && member.userid === database.users.get(name)?.uid),
  );
}

/** Checks whether a pattern matches every use of a command. Other wildcards than a final `*` are not evaluated. */
function includesCommand(pattern: string, command: string): boolean {
  const [program = ""] = command.split(" ", 1);
  if (pattern === "ALL" || pattern === command || pattern === program) return true;
  if (pattern.endsWith("*") && pattern.includes(" ")) return command.startsWith(pattern.slice(0, -1));
  return pattern.replace(/\*$/, "") === program.replace(/[^/]*$/, "");
}

/** Describes the first declaration of a file that the complete policy overrides, or returns undefined if there is none. */
export function findOverride(own: Policy, all: Policy, database: AccountDatabase): string | undefined {
  const listAccounts = (list: readonly Member[]) => list.filter(({ negated }) => !negated);
  for (const { users, runAs, command, isForAllHosts } of own.rules)
    for (const user of isForAllHosts ? listAccounts(users) : [])
      for (const target of listAccounts(runAs)) {
        const [declared, actual] = [own, all].map(
          ({ rules }) =>
            rules.findLast(
              (rule) =>
                rule.isForAllHosts &&
                includesCommand(rule.command, command) &&
                includesAccount(rule.users, user, database) &&
                includesAccount(rule.runAs, target, database),
            )?.outcome,
        );
        if (actual === undefined || declared === undefined || actual === declared) continue;
        return actual === "denied" ? "denies one of its commands" : `allows one of its commands ${actual}`;
      }
  const isOverridden = [...own.defaults].some(([key, value]) => (all.defaults.get(key) ?? value) !== value);
  return isOverridden ? "gives one of its Defaults options another value" : undefined;
}
