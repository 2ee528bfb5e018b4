/** @module Translates tags. The tag `never` becomes an input variable. */
import { type Expr, list, literal, literalValue, reference } from "../expression/expr.ts";
import type { Frame } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import { type Member, toIdentifier } from "../output/unit.ts";
import { getScalar, isConstant, listItems, type YamlEntries } from "../project/yaml-node.ts";

/** Returns the tags in layers of keywords, outermost first. */
export const listTags = (layers: readonly YamlEntries[]): readonly string[] => [
  ...new Set(
    layers
      .toReversed()
      .flatMap((layer) => listItems(layer.get("tags")))
      .flatMap((node) =>
        isConstant(node) ? listItems(node) : abandon("A tag is computed, but tags must be literal."),
      )
      .flatMap((node) => String(getScalar(node)).split(","))
      .map((tag) => tag.trim().replace(/[^\p{L}\p{N}_.:-]/gu, "_"))
      .filter((tag) => tag !== ""),
  ),
];

export const buildTags = (tags: readonly string[]): Expr | undefined =>
  tags.some((tag) => tag !== "never") ? list(tags.filter((tag) => tag !== "never")) : undefined;

const readTags = ({ options }: Member): readonly string[] =>
  [...(options.get("tags")?.source ?? "").matchAll(/"([^"]+)"/g)].map(([, tag]) => tag!);

/** Returns the tags that select a task. Ansible runs a notified handler regardless of tags, so it has those of its notifiers. */
export const listTaskTags = ({ notifiers, keywords }: Frame): readonly string[] =>
  notifiers ? [...new Set(notifiers.flatMap(readTags))] : listTags(keywords);

/** Checks whether every selection by tags includes either a task and all these steps, or none of them. */
export function sharesTags(frame: Frame, steps: readonly Member[]): boolean {
  const own = listTaskTags(frame)
    .filter((tag) => tag !== "never")
    .sort()
    .join();
  return steps.every((step) => step.kind === "manual" || readTags(step).toSorted().join() === own);
}

/** Returns the tags of each step, including the steps of modules. */
const listStepTags = (frame: Frame, members: readonly Member[]): readonly (readonly string[])[] =>
  members.flatMap((member) => {
    const { type, kind, options } = member;
    if (type === "handler" || kind === "manual") return [];
    const own = readTags(member);
    if (type !== "module") return [own];
    const source = literalValue(options.get("source"));
    const { unit } = frame.run.modules.find(({ body }) => `./${body.unit.directory}` === source)!.body;
    return listStepTags(frame, unit.members).map((tags) => [...own, ...tags]);
  });

/**
 * Checks whether `-tags` or `-skip-tags` may select other steps of a dynamic include than in Ansible, which runs an included
 * task only if both the include and the task are selected.
 */
export function selectsOtherSteps(frame: Frame, included: readonly Member[]): boolean {
  const own = listTags(frame.keywords).filter((tag) => tag !== "never");
  return listStepTags(frame, included).some(
    (tags) =>
      own.some((tag) => tag !== "always" && !tags.includes(tag)) ||
      (!own.includes("always") && tags.some((tag) => !own.includes(tag))),
  );
}

/** Returns the name of the input variable that enables a task with the tag `never`. The tag `always` overrides that tag. */
export function findOptInName(frame: Frame): string | undefined {
  const tags = listTaskTags(frame);
  if (!tags.includes("never") || tags.includes("always")) return undefined;
  return `run_${toIdentifier(tags.find((tag) => tag !== "never") ?? "never", "tag")}`;
}

/** Declares the variable from {@link findOptInName}, and returns a reference to it. */
export function declareOptIn(frame: Frame): Expr | undefined {
  const name = findOptInName(frame);
  if (name === undefined) return undefined;
  frame.body.unit.inputs.set(name, {
    name,
    type: "bool",
    default: literal(false),
    description: "Whether to run the tasks that had the tag never.",
  });
  return reference(`var.${name}`, "bool");
}
