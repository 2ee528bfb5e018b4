/**
 * @module Lists the sudo rules of each account. sudo itself decides which rules apply. It does not name their files before
 * version 1.9.15, so the files are parsed only to find the step of a rule.
 */
import { getFilePartText } from "../../model/claim.ts";
import { getProperty, pathKey } from "../../model/key.ts";
import { listUserGroups } from "../../resources/framework/accounts/account-database.ts";
import { matchSudoersList, splitSudoersLines } from "../../resources/index.ts";
import type { NamedModel } from "../compare/claims.ts";
import type { AccessFacts } from "../read/access-query.ts";

/** A line of `sudo -l`. The last three properties are undefined if no line of a file matches it. */
export interface SudoRule {
  readonly text: string;
  /** The users as which the commands run. It is undefined if they are not all plain names, or if the rule also sets a group. */
  readonly targets: readonly string[] | undefined;
  /** The account's groups that the rule names. */
  readonly groups: readonly string[] | undefined;
  readonly file: string | undefined;
  readonly step: string | undefined;
}

/** Returns a function that lists the rules of an account. It returns undefined if sudo has failed. */
export function createSudoLookup(
  { accounts, sections }: AccessFacts,
  model: NamedModel,
): (user: string) => readonly SudoRule[] | undefined {
  const declared = Map.groupBy(listDeclaredRules(sections, model), ({ signature }) => signature);
  // sudo-rs 0.2.5 reports an account without rules as if root could not list them.
  const withoutRules = sections.get("sudo root")?.includes(" may run the following ")
    ? / (?:is not allowed to|may not) (?:run sudo|execute 'list')/
    : / (?:is not allowed to|may not) run sudo/;
  return (user) => {
    const output = sections.get(`sudo ${user}`) ?? "";
    const [, listing] = output.split(/ may run the following commands on .*\n/, 2);
    if (listing === undefined)
      return !sections.hasProgram("sudo") || withoutRules.test(output) ? [] : undefined;
    const groups = listUserGroups(accounts, user);
    const ids = groups.map((name) => `%#${accounts.groups.get(name)!.gid}`);
    const names = [
      "ALL",
      user,
      `#${accounts.users.get(user)!.uid}`,
      ...ids,
      ...groups.map((name) => `%${name}`),
    ];
    const used = new Set<unknown>();
    return (listing.match(/(?<=^ +)\(.*/gm) ?? []).map((text) => {
      const source = declared
        .get(getSignature(text))
        ?.find((one) => !used.has(one) && matchSudoersList(one.users, names));
      used.add(source);
      const targets = text
        .slice(1, text.indexOf(")"))
        .split(", ")
        .filter((name) => !/^![^:]*$/.test(name));
      return {
        text,
        targets: targets.every((name) => /^[a-z_][a-z\d_.-]*$/.test(name)) ? targets : undefined,
        groups: source && groups.filter((name) => source.users.split(",").includes(`%${name}`)),
        file: source?.file,
        step: source?.step,
      };
    });
  };
}

/** Returns the words of a list of commands, so that its forms in a file and in `sudo -l` are equal. */
const getSignature = (commands: string): string =>
  (commands.startsWith("(") ? commands : `(root) ${commands}`)
    .split(/[\s\\,:()"]+/)
    .filter(Boolean)
    .sort()
    .join(" ");

/** The length in characters at which the expansion of nested aliases stops. */
const maxExpandedLength = 20_000;

/** Returns the rules in the files, with their aliases expanded. As in `sudo -l`, each run-as list starts another rule. */
function listDeclaredRules(sections: AccessFacts["sections"], model: NamedModel) {
  const lines = sections.names
    .filter((name) => /^\/etc\/sudoers(?:\.d\/[^.]*[^.~])?$/.test(name))
    .flatMap((file) => splitSudoersLines(sections.get(file)!).map((line) => ({ file, line })));
  const aliases = new Map(
    lines.flatMap(({ line }) => {
      const [, name, members = ""] = /^[A-Za-z]+_Alias\s+(\w+)\s*=\s*(.*)/.exec(line) ?? [];
      return name === undefined ? [] : [[name, members]];
    }),
  );
  const expand = (text: string, depth = 8): string => {
    const expanded = text.replace(/\b[A-Z][A-Z\d_]*\b/g, (name) => aliases.get(name) ?? name);
    return expanded === text || depth === 0 || expanded.length > maxExpandedLength
      ? expanded
      : expand(expanded, depth - 1);
  };
  return lines.flatMap(({ file, line }) => {
    const [, users = "", commands] = /^(?!Defaults|\w+_Alias\s)(\S+)\s+[^\s=]+\s*=\s*(.*)/.exec(line) ?? [];
    if (commands === undefined) return [];
    const step = [...model.below(pathKey(file)), ...model.at(pathKey(file))].find(
      ({ claim }) =>
        claim.role !== "forbids" &&
        (getProperty(claim.key) === "content" ||
          splitSudoersLines(String(getFilePartText(claim) ?? "")).includes(line)),
    )?.step.name;
    let tag = "";
    return expand(commands)
      .split(/,(?=\()/)
      .map((part) => {
        // A tag also applies to the later lists, for which sudo prints it again.
        const signature = getSignature(part.replace(/\)(?!\s*(?:NO)?PASSWD)/, `) ${tag} `));
        tag = part.match(/(?:NO)?PASSWD:/g)?.at(-1) ?? tag;
        return { users: expand(users), signature, file, step };
      });
  });
}
