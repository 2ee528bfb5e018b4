import { statSync } from "node:fs";
import { hostname } from "node:os";
import { getLocalUser } from "../../platform/process/local-user.ts";
import { type Expr, template } from "../expression/expr.ts";
import type { Frame } from "../frame.ts";
import { abandon } from "../migration-error.ts";

/** Returns `ansible_managed` from `ansible.cfg`, with the values that its placeholders have now. */
export function expandManagedText({ run, template: source }: Frame): Expr {
  const reject = (placeholder: string) =>
    abandon(
      `${placeholder} in ansible_managed has no translation here. Define ansible_managed as a variable instead.`,
    );
  const expand = (placeholder: string): Expr | string => {
    if (source?.path === undefined) return reject(placeholder);
    if (placeholder === "{file}") return source.name;
    run.outcomes.notes.add(
      "The host, user and time in ansible_managed keep the values that they had during the migration.",
    );
    const { mtime, uid } = statSync(source.path);
    if (placeholder === "{host}") return hostname();
    if (placeholder === "{uid}") return uid === process.geteuid?.() ? getLocalUser().name : String(uid);
    const time = new Date(mtime.getTime() - mtime.getTimezoneOffset() * 60_000).toISOString().split(/\D/);
    return time[["%Y", "%m", "%d", "%H", "%M", "%S"].indexOf(placeholder)] ?? reject(placeholder);
  };
  const text =
    run.project.settings.get("ansible_managed")?.replace(/^(["'])(.*)\1$/s, "$2") ?? "Ansible managed";
  const parts = text
    .replace("%F", "%Y-%m-%d")
    .replace("%T", "%H:%M:%S")
    .split(/(\{\w*\}?|%.)/);
  return template(...parts.map((part, at) => (at % 2 === 0 ? part : expand(part))));
}
