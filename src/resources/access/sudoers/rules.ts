/**
 * @module The text of a sudoers(5) file from settings, and the accounts that it names.
 */
import type { PlainObject } from "../../../values/plain.ts";
import type { NamedNeed } from "../../framework/kind.ts";
import { stringsOf } from "../../framework/plain-settings.ts";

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
