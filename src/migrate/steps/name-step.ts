import { type Expr, toExpr } from "../expression/expr.ts";
import { dependsOnItem } from "../expression/placeholders.ts";
import type { StepDraft } from "../modules/module-translator.ts";
import { splitParts } from "../modules/parameters/strings.ts";
import { toIdentifier } from "../output/unit.ts";
import { describeTask } from "../project/task.ts";
import { nameTask } from "./add-member.ts";
import { getResultName } from "./results.ts";
import type { TaskContext } from "./task-context.ts";

/** The number of characters above which the name of a task is a sentence rather than a label. */
const maximumLength = 32;

/**
 * Names a step after its task if that name is short, literal and not taken. Otherwise the step is named after its kind
 * and its object or result, as in `template_nginx_conf`.
 */
export function nameStep(
  context: TaskContext,
  draft: StepDraft,
  suffix: string | undefined,
  taken: ReadonlySet<string>,
): string {
  const { task, frame } = context;
  const own = [nameTask(task.node), suffix, draft.suffix].filter(Boolean).join("_");
  const isLabel =
    task.keywords.has("name") && !describeTask(task.node).includes("{{") && own.length <= maximumLength;
  if (context.isHandler || (isLabel && !taken.has(own))) return own;
  const describe = (part: string | Expr): string => {
    const known = typeof part === "string" ? part : context.evaluate(part);
    if (typeof known === "string") return known;
    const { source } = (dependsOnItem(toExpr(part)) && frame.loop?.items) || toExpr(part);
    return /\b(?:var|local|vars\))\.(\w+)/.exec(source)?.[1] ?? "";
  };
  const { path, name, names, marker } = draft.settings;
  const segments = splitParts(
    toExpr(draft.kind === "cron" && marker ? marker : (name ?? path ?? names ?? "")),
  )
    .map(describe)
    .join("")
    .split("/")
    .filter(Boolean);
  // A short file name, such as "default", needs its directory.
  const object =
    segments.slice((segments.at(-1) ?? "").length < 10 ? -2 : -1).join(" ") || getResultName(task);
  return object ? toIdentifier(`${draft.kind} ${object}`, "") : own;
}
