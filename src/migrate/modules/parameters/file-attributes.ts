/** @module Takes the paths, modes and owners that Ansible's file modules have in common. */

import { posix } from "node:path";
import { call, type Expr, hcl, literal, literalValue } from "../../expression/expr.ts";
import { conditional, mapValue, or } from "../../expression/logic.ts";
import type { ModuleTask, Settings, StepDraft } from "../module-translator.ts";
import { branch, hasSample, isSet, listSamples, takeRequired } from "./choices.ts";
import { escapeCommandLine } from "./shell-words.ts";
import { editOutline, outline } from "./strings.ts";

/** The permissions of a file. At most one of `mode` and `symbolicMode` is set. */
export interface FileAttributes {
  readonly mode: Expr | undefined;
  /** A mode that depends on the current permissions, which only a `permissions` step accepts. */
  readonly symbolicMode: Expr | undefined;
  readonly owner: Expr | undefined;
  readonly group: Expr | undefined;
}

/** Returns a path in which a home directory is a literal `~`. Ansible expands it and environment variables in every path. */
export function exposeHome(task: ModuleTask, given: Expr): Expr {
  const expanded = /^~|\$\{?[A-Z_]{3}/;
  return mapValue(given, (one) => {
    if (!expanded.test(outline(one)) && !hasSample(task, one, expanded)) return one;
    const known = task.evaluate(one);
    const path = editOutline(typeof known === "string" ? literal(known) : one, (text) =>
      text.replace(/^\$(HOME|\{HOME\})(?=\/|$)/, "~"),
    );
    return /^~[^$]*$/.test(outline(path))
      ? path
      : task.manual("The path contains an environment variable or a computed ~. Write an absolute path.");
  });
}

/** Takes a required path on the host. The home directory of root is the only one that is known without a host. */
export function takePath(task: ModuleTask, ...names: readonly [string, ...string[]]): Expr {
  return mapValue(exposeHome(task, takeRequired(task, ...names)), (path) => {
    if (!outline(path).startsWith("~")) return path;
    const isOwn = outline(path).startsWith("~/") && literalValue(task.findUser()) === "root";
    return editOutline(path, (text) => text.replace(isOwn ? /^~/ : /^~root(?=\/)/, "/root"));
  });
}

/** Matches paths that are directories on every host, such as `/usr/local/bin` and `/etc/sudoers.d`. */
export const standardDirectory =
  /^(?:\/(?:etc(?:\/default|\/cron\.(?:d|hourly|daily|weekly|monthly|yearly)|\/systemd\/system|\/(?:profile|sudoers|logrotate|sysctl|init|pam)\.d|\/apt)?|home|mnt|opt|root|run|srv|tmp|usr(?:\/local)?(?:\/(?:s?bin|lib|share|src))?|var(?:\/(?:backups|cache|lib|log|run|spool|tmp))?))?\/?$/;

/** Checks whether Ansible could create parent directories with other attributes than root's and 0755. */
export function mayCreateSpecialParents(
  task: ModuleTask,
  path: Expr,
  { owner, group, mode, symbolicMode }: FileAttributes,
): boolean {
  const isAlways = (value: Expr, test: (text: string) => boolean) => {
    const samples = listSamples(task, value);
    return samples.length > 0 && samples.every((one) => test(String(one)));
  };
  const isOrdinary = [owner, group, mode, symbolicMode].every(
    (one) => !one || isAlways(one, (text) => /^(?:root|0?755)$/.test(text)),
  );
  return !isOrdinary && !isAlways(path, (text) => standardDirectory.test(posix.dirname(text)));
}

/**
 * Takes `mode`, `owner` and `group`.
 *
 * @param mode replaces the parameter, if the caller has resolved it
 */
export function takeFileAttributes(
  task: ModuleTask,
  isDirectory = false,
  mode = takeMode(task, "mode", isDirectory),
): FileAttributes {
  const isSymbolic = hasSample(task, mode, /[=+-]/);
  return {
    mode: isSymbolic ? undefined : mode,
    symbolicMode: isSymbolic ? mode : undefined,
    owner: task.takeString("owner"),
    group: task.takeString("group"),
  };
}

/** Takes a mode. Ansible reads a string as octal or symbolic, and uses the bits of a number as they are. */
export function takeMode(task: ModuleTask, name: string, isDirectory: boolean): Expr | undefined {
  const mode = task.take(name);
  if (hasSample(task, mode, /^preserve$/))
    task.manual("The mode of a file on the controller cannot be preserved. Set the mode explicitly.");
  return (
    mode &&
    mapValue(mode, (one) => {
      const known = literalValue(one);
      if (typeof known === "number") return literal(formatMode(known));
      if (known !== undefined) return literal(convertMode(String(known), isDirectory));
      const samples = listSamples(task, one);
      const fromNumber = call("string", "format", "0%03o", one);
      if (one.type === "number") return fromNumber;
      const text = samples.some((sample) => typeof sample === "string" && /^[1-5]\d{2,3}$/.test(sample))
        ? hcl("string")`format("0%03o", parseint(${one}, 8))`
        : { ...one, type: "string" as const };
      if (!samples.some((sample) => typeof sample === "number")) return text;
      return conditional(hcl("bool")`${one} == tostring(${one})`, text, fromNumber);
    })
  );
}

export const formatMode = (bits: number): string => `0${bits.toString(8).padStart(3, "0")}`;

/** Converts a mode to octal, unless the result depends on the current permissions. */
function convertMode(mode: string, isDirectory: boolean): string {
  if (/^(?:0o)?[0-7]+$/.test(mode)) return formatMode(Number.parseInt(mode.replace("0o", ""), 8));
  const digits = new Map<string, number>();
  for (const clause of mode.split(",")) {
    const [, users, letters] =
      (isDirectory ? /^([ugoa]+)=([rwxX]*)$/ : /^([ugoa]+)=([rwx]*)$/).exec(clause) ?? [];
    // The usual umask does not affect the read and execute bits.
    if (users === undefined) return mode.replace(/(^|,)(?=[+-][rxX]+(?:,|$))/g, "$1a");
    const digit = [/r/, /w/, /x/i].reduce((sum, bit) => sum * 2 + Number(bit.test(letters!)), 0);
    for (const user of users.replace("a", "ugo")) digits.set(user, digit);
  }
  return digits.size === 3 ? `0${[..."ugo"].map((user) => digits.get(user)).join("")}` : mode;
}

/** Returns the settings for the attributes that `file`, `directory` and similar kinds accept. */
export const ownershipSettings = ({ owner, group, mode }: FileAttributes): Settings => ({
  owner,
  group,
  mode,
});

/** Returns a `permissions` step that applies the attributes, or no step if none is set. */
export function permissionsStep(
  path: Expr,
  attributes: Partial<FileAttributes>,
  settings?: Settings,
): readonly StepDraft[] {
  const { owner, group, mode = attributes.symbolicMode } = attributes;
  return branch(or(isSet(owner), isSet(group), isSet(mode)), () => [
    { kind: "permissions", suffix: "permissions", settings: { path, owner, group, mode, ...settings } },
  ]);
}

/** Returns the step that applies a symbolic mode after another step has written the file. */
export const symbolicModeStep = (path: Expr, { symbolicMode }: FileAttributes): readonly StepDraft[] =>
  permissionsStep(path, { symbolicMode });

/** Takes the parameters that control how a file is replaced. */
export function takeWriteSettings(task: ModuleTask): Settings {
  const backup = task.takeBool("backup");
  if (backup !== undefined && literalValue(backup) !== false) task.differ("backup-name");
  // Ansible runs this command without a shell.
  const line = task.takeString("validate");
  const words = (line && outline(line).match(/\\.|"(?:\\.|[^"\\])*"|'[^']*'/gs)) ?? [];
  if (words.some((word) => word.startsWith("'") && word.includes("%s")))
    task.manual(
      "In validate, %s is between single quotes, where it is not expanded. Pass it as an argument.",
    );
  const validate = line && mapValue(line, (one) => escapeCommandLine(task, one));
  return { validate, backup, unsafe_write: task.takeBool("unsafe_writes") };
}
