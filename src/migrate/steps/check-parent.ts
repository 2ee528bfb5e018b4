/**
 * @module Adds a check that fails if the directory of a file is missing, as Ansible does. The step would create the
 * directory, even below a mount point whose disk is not mounted.
 */
import { posix } from "node:path";
import { isWithin } from "../../values/host-path.ts";
import { template, toExpr } from "../expression/expr.ts";
import { and, implies } from "../expression/logic.ts";
import { dependsOnItem } from "../expression/placeholders.ts";
import type { StepDraft } from "../modules/module-translator.ts";
import { standardDirectory } from "../modules/parameters/file-attributes.ts";
import { conditionalCommand, sh } from "../modules/parameters/shell-words.ts";
import { directoryName } from "../modules/parameters/strings.ts";
import { listNames } from "./list-names.ts";
import type { TaskContext } from "./task-context.ts";

/** Matches the directories that belong to the operating system and its packages, and hold no disks for data. */
const systemPath = /^(~|\/(etc|usr|s?bin|lib\w*|run|var\/run|tmp|root|dev|proc|sys)(\/|$))/;

/** Records the directories that a step creates. */
export function recordDirectories(context: TaskContext, { kind, settings, when }: StepDraft): void {
  const { directories } = context.frame.run;
  const isFilled = ["git", "archive", "tree"].includes(kind);
  const home = kind === "user" ? (settings.home ?? template("/home/", toExpr(settings.name!))) : undefined;
  const created = isFilled || kind === "directory" ? settings.path : home;
  for (const path of created ? listNames(context, toExpr(created)) : [])
    directories.push({
      path,
      isFilled,
      // The paths may include those of items that are files.
      isCertain: !dependsOnItem(and(when, path.includes("\0") ? context.guard : undefined)),
    });
  for (const path of kind === "absent" ? listNames(context, toExpr(settings.path!)) : [])
    for (const one of directories) if (isWithin(one.path, path)) one.isCertain = false;
}

/** Returns the step that checks the directory of a draft, unless the system or an earlier step provides it. */
export function checkParent(context: TaskContext, { needsParent: path, when }: StepDraft): StepDraft[] {
  if (path === undefined || context.isHandler) return [];
  const { run, body, loop } = context.frame;
  // A path that depends on facts usually starts with a literal from a table of operating systems.
  const starts = [...body.unit.withDependencies(path.source, loop?.items.source ?? "")]
    .join()
    .match(/(?<=")\/\w[^"$]*/g);
  const belongsToSystem = (directory: string) =>
    systemPath.test(directory) ||
    (/^[.\0]/.test(directory) && starts?.every((start) => systemPath.test(start)));
  const exists = (directory: string) =>
    standardDirectory.test(directory) ||
    run.directories.some(
      (one) => isWithin(one.path, directory) || (one.isFilled && isWithin(directory, one.path)),
    );
  const directories = listNames(context, path).map(posix.dirname);
  if (directories.every(exists)) return [];
  if (directories.every((one) => exists(one) || belongsToSystem(one))) {
    run.outcomes.notes.add(
      "Below system directories such as /etc and /usr, and below ~, a step creates the missing directory of its file, whereas Ansible fails.",
    );
    return [];
  }
  if (context.ignoresFailure) {
    context.differ("ignored-failure", "The step creates a missing directory instead of failing.");
    return [];
  }
  const directory = directoryName(path);
  const unless = sh`test -d ${directory}`;
  const isChecked = body.unit.members.some(
    (one) =>
      one.settings.get("unless")?.source === unless.source && implies(and(context.guard, when), one.when),
  );
  const fail = sh`echo The directory ${directory} is missing. Create or mount it, or delete this check. >&2; exit 1`;
  const check = conditionalCommand(fail, unless, path);
  return isChecked ? [] : [{ ...check, suffix: "parent", when, isAuxiliary: true }];
}
