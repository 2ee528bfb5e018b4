/**
 * @module The text of a sudoers(5) file from settings, and what such a text grants a run.
 */
import type { PlainObject } from "../../values/plain.ts";
import type { NamedNeed } from "../kind.ts";
import { stringsOf } from "../plain-settings.ts";

export const ruleSettings = ["users", "commands", "run_as", "nopasswd", "setenv", "defaults"] as const;

export const renderedFrom = [...ruleSettings, "content"] as const;

export function renderSudoers(settings: PlainObject): string {
  const { content, run_as, nopasswd, setenv } = settings;
  // Older versions of sudo refuse a last line without its end.
  if (typeof content === "string") return content.endsWith("\n") ? content : `${content}\n`;
  const users = stringsOf(settings.users)
    // "#" starts a comment unless it introduces a numeric ID.
    .map((name) => name.replace(/[\\ ,:=()"]|#(?!-?\d+$)/g, "\\$&"))
    .join(",");
  const commands = stringsOf(settings.commands).map((command) =>
    command.replace(/\\.|[,:=#]/g, (one) => one.padStart(2, "\\")),
  );
  const tags = `${nopasswd === true ? "NOPASSWD: " : ""}${setenv === true ? "SETENV: " : ""}`;
  return [
    ...stringsOf(settings.defaults).map((one) => `Defaults${users && `:${users}`} ${one}\n`),
    ...(commands.length === 0 ? [] : [`${users} ALL=(${run_as ?? "root"}) ${tags}${commands.join(", ")}\n`]),
  ].join("");
}

/** The users and groups that a rule names; not aliases, `ALL`, numbers after `#` or netgroups. */
export function accountsOfRule({ users = null, run_as }: PlainObject): readonly NamedNeed[] {
  const [asUsers = "", asGroups = ""] = typeof run_as === "string" ? run_as.split(":") : [];
  const named = (attribute: string, plain: NamedNeed["what"], members: readonly string[]) =>
    members.flatMap((member): NamedNeed[] => {
      const [, sign, name] = /^!?(%?)([a-z_][\w.@$ -]*)$/.exec(member.trim()) ?? [];
      return name === undefined ? [] : [{ what: sign ? "group" : plain, name, attribute }];
    });
  return [
    ...named("users", "user", stringsOf(users)),
    ...named("run_as", "user", asUsers.split(",")),
    ...named("run_as", "group", asGroups.split(",")),
  ];
}

/** Whether a rule lets somebody run a shell, which is what a run does with sudo. */
export type Grant = "none" | "with password" | "without password";

/**
 * What the last rule of the text about a shell grants. Aliases are not resolved: it serves a warning.
 * @param names the user's, and those of its groups after `%`
 */
export function grantOf(text: string, names: readonly string[]): Grant {
  const grants = text
    .replaceAll("\\\n", " ")
    .split("\n")
    .flatMap((line): Grant[] => {
      const [, users = "", commands = ""] =
        /^\s*([^#\s]\S*)\s+[^\s=]+\s*=(.*)$/.exec(line.replace(/\s*,\s*/g, ",")) ?? [];
      if (!users.split(",").some((user) => user === "ALL" || names.includes(user))) return [];
      const [upToShell] =
        /^(?:.*[\s,:])?(?:ALL|(?:\/usr)?\/bin\/sh)\s*(?:,|#|$)/.exec(commands.replace(/\([^)]*\)/g, " ")) ??
        [];
      if (upToShell === undefined) return [];
      return [upToShell.match(/(NO)?PASSWD/g)?.at(-1) === "NOPASSWD" ? "without password" : "with password"];
    });
  return grants.at(-1) ?? "none";
}
