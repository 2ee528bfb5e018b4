/**
 * @module Reconciles steps that manage one object. Ansible lets the last task win, whereas a plan rejects steps that
 * would undo each other.
 */
import { type Expr, hcl, literal, literalValue } from "../expression/expr.ts";
import { and, conditional, implies, not } from "../expression/logic.ts";
import type { Frame } from "../frame.ts";
import { sh } from "../modules/parameters/shell-words.ts";
import type { Member } from "../output/unit.ts";
import { evaluateConstant } from "../variables/constant-values.ts";

/** The directory that holds the replacements for temporary files. */
export const temporaryDirectory = "/var/cache/conn3x";

const pathKinds = new Set(["file", "template", "directory", "link", "absent", "permissions", "download"]);
const namedKinds = new Set(["package", "service", "user", "group", "sysctl", "cron"]);

/** The settings that two steps for one object must agree on. */
const stateSettings = [
  "mode",
  "owner",
  "group",
  "running",
  "enabled",
  "masked",
  "shell",
  "home",
  "value",
  "target",
  "state",
];

function identify(frame: Frame, { kind, settings, options, type }: Member): string | undefined {
  const names = settings.get("names")?.shape;
  const identity = pathKinds.has(kind)
    ? settings.get("path")
    : namedKinds.has(kind)
      ? (settings.get("name") ??
        (names?.kind === "list" && names.items.length === 1 ? names.items[0] : undefined))
      : undefined;
  if (identity === undefined || type !== "step" || options.has("for_each")) return undefined;
  return JSON.stringify([
    pathKinds.has(kind) ? "path" : kind,
    String(evaluateConstant(frame, identity) ?? identity.source).replace(/\/$/, ""),
    options.get("run_on")?.source,
  ]);
}

const isRemoval = ({ kind, settings }: Member): boolean =>
  kind === "absent" || literalValue(settings.get("state")) === "absent";

const writesContent = ({ kind }: Member): boolean => ["file", "template", "download"].includes(kind);

/**
 * Replaces `creates` with `only_if` in the earlier commands whose path a new step creates. For Ansible, `creates` is only a
 * condition, whereas a `command` step fails if it does not create the path itself.
 */
function relaxCreates(frame: Frame, later: Member): void {
  const resolve = (path: Expr) => evaluateConstant(frame, path) ?? path.source;
  const created = later.settings.get(writesContent(later) ? "path" : "creates");
  if (created === undefined || later.options.has("for_each")) return;
  for (const { settings, task } of frame.body.unit.members.filter((one) => one !== later)) {
    const path = settings.get("creates");
    if (path === undefined || path.nullable || settings.has("only_if") || resolve(path) !== resolve(created))
      continue;
    settings.delete("creates");
    settings.set("only_if", sh`test ! -e ${path}`);
    frame.run.outcomes.differ(task, "marker-file", `It is created by ${later.name}.`);
  }
}

/** Reports the `line` steps that may replace each other's lines. Only the plan can decide that, because it reads the file. */
function reportOverlappingLines(frame: Frame, later: Member): void {
  const path = later.settings.get("path")?.source;
  const replaces = (one: Member, other: Member) => {
    const [regexp, line] = [one.settings.get("regexp"), other.settings.get("line")];
    if (!regexp || !line || isRemoval(other) || line.source === one.settings.get("line")?.source)
      return false;
    return evaluateConstant(frame, hcl("bool")`can(regex(${regexp}, ${line}))`) === true;
  };
  for (const one of later.kind === "line" ? frame.body.unit.members : []) {
    if (one.kind !== "line" || one.settings.get("path")?.source !== path) continue;
    if (!one.settings.has("regexp") && !later.settings.has("regexp")) continue;
    if (literalValue(and(one.when, later.when)) !== false && (replaces(one, later) || replaces(later, one)))
      frame.run.outcomes.differ(later.task, "overlapping-lines", `The other step is ${one.name}.`);
  }
}

/** Makes the earlier steps for the object of a new step give way to it. */
export function resolveConflicts(frame: Frame, later: Member): void {
  relaxCreates(frame, later);
  // The steps of a procedure may change one object several times.
  if (frame.play.isProcedure) return;
  reportOverlappingLines(frame, later);
  const { unit } = frame.body;
  const identity = identify(frame, later);
  // An earlier step cannot refer to a later one, so the plan has to report such a conflict.
  if (identity === undefined || unit.dependsOnSteps(later.when)) return;
  for (const earlier of unit.members.filter((one) => one !== later && identify(frame, one) === identity)) {
    if (literalValue(and(earlier.when, later.when)) === false) continue;
    const isReplaced =
      isRemoval(earlier) !== isRemoval(later) ||
      (![earlier.kind, later.kind].includes("permissions") &&
        (earlier.kind !== later.kind || writesContent(later)));
    if (
      isRemoval(later) &&
      !isRemoval(earlier) &&
      ["/tmp", "/var/tmp", temporaryDirectory].some((one) => identity.startsWith(`["path","${one}/`))
    ) {
      later.when = implies(later.when, earlier.when) ? literal(false) : and(later.when, not(earlier.when));
      frame.run.outcomes.differ(
        later.task,
        "final-state",
        "The temporary file stays, because the earlier steps need it.",
      );
      continue;
    }
    if (isReplaced) earlier.when = and(earlier.when, not(later.when));
    const changed = isReplaced
      ? []
      : stateSettings.filter(
          (name) =>
            differs(earlier.settings.get(name), later.settings.get(name)) &&
            !unit.dependsOnSteps(later.settings.get(name)!),
        );
    for (const name of changed)
      earlier.settings.set(
        name,
        conditional(later.when, later.settings.get(name)!, earlier.settings.get(name) ?? literal(null)),
      );
    if (isReplaced || changed.length > 0)
      frame.run.outcomes.differ(earlier.task, "final-state", `It is changed again by ${later.name}.`);
  }
}

const differs = (first: Expr | undefined, second: Expr | undefined): boolean =>
  first !== undefined && second !== undefined && first.source !== second.source;
