/** @module Translates `loop`, the `with_` keywords and `loop_control`. */
import { basename, dirname, join, relative, resolve } from "node:path";
import { escapeRegExp } from "../../lang/regexp/escape-regexp.ts";
import {
  call,
  type Expr,
  hcl,
  index,
  list,
  literal,
  literalValue,
  type Operand,
  object,
} from "../expression/expr.ts";
import { firstValid, listBranches } from "../expression/logic.ts";
import { asBool } from "../expression/parameter-types.ts";
import { itemPlaceholder } from "../expression/placeholders.ts";
import { type Frame, getOwner, type Loop, withVariables } from "../frame.ts";
import { abandon } from "../migration-error.ts";
import type { Task } from "../project/task.ts";
import { getEntries, getOriginalText, getScalar, listItems, type YamlNode } from "../project/yaml-node.ts";
import { isKnownInPlan } from "../steps/results.ts";
import { bind } from "../variables/binding.ts";
import { evaluateConstant, sampleValues } from "../variables/constant-values.ts";
import { listSearchDirectories } from "../variables/controller-files.ts";
import { requireValue } from "../variables/convert-value.ts";
import { callJinja } from "../variables/jinja-call.ts";
import { isSecret } from "../variables/secret-values.ts";
import { createScope } from "../variables/variable-scope.ts";
import { findFirstFoundTerms, selectSource, testSelection } from "./select-file.ts";

export interface LoopFrames {
  /** The frame in which the loop variable stands for any item, or undefined inside another computed loop. */
  readonly general: Frame | undefined;
  /** One frame for each item, if the number of items is known. */
  readonly unrolled: readonly Frame[] | undefined;
  /** The list of all items. */
  readonly items: Expr;
  /** The condition under which the list is defined. */
  readonly defined: Expr;
}

const maximumUnrolledItems = 200;

export const findLoopKeyword = ({ keywords }: Task): string | undefined =>
  [...keywords.keys()].find((name) => name === "loop" || name.startsWith("with_"));

export const getLoopVariable = ({ keywords }: Task): string =>
  String(getScalar(getEntries(keywords.get("loop_control")).get("loop_var")) ?? "item");

/** Checks whether the text of a task contains the loop variable, followed by a match of a pattern. */
const usesItem = (task: Task, pattern: string): boolean =>
  new RegExp(String.raw`(?<!loop_var: )\b${escapeRegExp(getLoopVariable(task))}${pattern}`).test(
    getOriginalText(task.node).join("\n"),
  );

const attribute = String.raw`(\.[A-Za-z_]|\[["'])`;
const notAttribute = String.raw`(?!\w|${attribute})`;

/** Returns the frames of a task's loop, or undefined if it has none. */
export function expandLoop(frame: Frame, task: Task): LoopFrames | undefined {
  const keyword = findLoopKeyword(task);
  if (keyword === undefined) return undefined;
  const control = getEntries(task.keywords.get("loop_control"));
  const unknown = [...control.keys()].find(
    (name) => !["loop_var", "index_var", "label", "pause", "extended"].includes(name),
  );
  if (unknown) abandon(`loop_control.${unknown} has no equivalent.`);
  const node = task.keywords.get(keyword)!;
  const { unit } = frame.body;
  const orders = new Set(unit.keyOrders);
  const files = findFirstFoundTerms(frame, task, undefined);
  if (files) {
    const selection = selectSource(frame, task, files);
    const conditions = [...(selection.isOptional ? [testSelection(selection)] : []), ...frame.conditions];
    const only = { ...withVariables(frame, { [getLoopVariable(task)]: bind(selection.source) }), conditions };
    return { general: only, unrolled: [only], items: list([selection.source]), defined: literal(true) };
  }
  const terms = requireValue(createScope(frame, frame.conditions.length > 0), node);
  const loop = convertItems(frame, task, keyword, terms.value);
  // The order of a literal item's keys matters only if the item is used as a whole.
  if (
    node.kind === "list" &&
    !keyword.endsWith("dict") &&
    task.module !== "template" &&
    !usesItem(task, String.raw`(${notAttribute}|\.(items|keys|values)\()`)
  )
    for (const order of unit.keyOrders)
      if (
        !orders.has(order) &&
        listItems(node).some((one) => one.kind === "map" && list([...one.entries.keys()]).source === order)
      )
        unit.keyOrders.delete(order);
  const indexVariable = getScalar(control.get("index_var"));
  const enter = (item: Expr, position: Expr): Frame => {
    const inner = withVariables(frame, {
      [getLoopVariable(task)]: bind(item),
      ...(indexVariable ? { [String(indexVariable)]: bind(position) } : {}),
    });
    const extended = new Map([
      [
        "ansible_loop",
        () => abandon("The variable ansible_loop has no equivalent. Use loop_control.index_var."),
      ],
    ]);
    return {
      ...inner,
      parameters: [...inner.parameters, extended],
      differences: [
        ...frame.differences,
        ...(control.has("pause") ? [["ignored-keyword", "It is loop_control.pause."] as const] : []),
        ...(keyword === "with_fileglob" ? [["fixed-file-list"] as const] : []),
      ],
    };
  };
  const { items } = loop;
  const entry = (source: string): Expr => ({
    source,
    type: items.element ?? "any",
    ...(items.fields && items.element === "map" && { fields: items.fields }),
  });
  const general = indexVariable
    ? {
        ...enter(entry(`${itemPlaceholder}.item`), { source: `${itemPlaceholder}.index`, type: "number" }),
        loop: {
          ...loop,
          items: hcl("list")`[for index, item in ${items} : { index = index, item = item }]`,
          item: entry(`${itemPlaceholder}.item`),
        },
      }
    : { ...enter(entry(itemPlaceholder), literal(0)), loop };
  const bound = unit.dependsOnSteps(items) ? findLengthBound(frame, keyword, node, terms.value) : undefined;
  const position: Expr = { source: itemPlaceholder, type: "number" };
  const [item, exists] = [index(items, position), hcl("bool")`${position} < length(${items})`];
  const bounded = bound && {
    ...enter(item, position),
    loop: { items: call("list", "range", bound), item, exists },
    conditions: [exists, ...frame.conditions],
  };
  const { shape } = items;
  const known = shape?.kind === "list" ? shape.items : evaluateConstant(frame, items);
  const unrolled =
    Array.isArray(known) && known.length <= maximumUnrolledItems
      ? known.map((_, at) => enter(index(items, at), literal(at)))
      : undefined;
  return {
    general: frame.loop ? undefined : (bounded ?? general),
    unrolled,
    items,
    defined: terms.defined,
  };
}

/**
 * Returns the greatest length of a loop that depends on steps, if its static parts determine one. The keys of `for_each`
 * must be known during the plan, when the steps may not have run yet.
 */
function findLengthBound(frame: Frame, keyword: string, node: YamlNode, terms: Expr): Expr | undefined {
  const { unit } = frame.body;
  const isFlattened = /^with_(indexed_)?items$/.test(keyword);
  // The results of reads are known, and their items make better keys than positions.
  const isLate = !isKnownInPlan(frame, terms);
  const count = (one: Expr): Operand | undefined => {
    const { shape, maximumLength } = one;
    if (shape?.kind === "list" && (!isFlattened || shape.items.every(isFlat))) return shape.items.length;
    if (!unit.dependsOnSteps(one)) return hcl("number")`length(flatten([${one}]))`;
    return isLate ? maximumLength : undefined;
  };
  const max = (lists: readonly Expr[]) => {
    const branches = lists.flatMap((one) => listBranches(unit.expand(one)));
    const counts = branches.filter((one) => literalValue(one) !== null).map(count);
    return counts.includes(undefined) ? undefined : call("number", "max", ...(counts as Operand[]));
  };
  const parts = isLate && terms.shape?.kind === "list" ? terms.shape.items : [];
  if (keyword === "with_together" && parts.length > 0) return max(parts);
  if (keyword === "with_nested" && parts.length > 0)
    return parts.map((one) => max([one])).reduce((a, b) => a && b && hcl("number")`${a} * ${b}`);
  if (!isFlattened && keyword !== "loop" && keyword !== "with_list") return undefined;
  // These filters never make a list longer.
  const filters = `(?:select|reject)(?:attr)?|list|sort|unique|d|default${isFlattened ? "" : "|map"}`;
  const [, name] =
    new RegExp(String.raw`^\{\{\s*(\w+)\.results\s*(?:\|\s*(?:${filters})\b(?:\([^()]*\))?\s*)*\}\}$`).exec(
      listItems(node).map(getScalar).join().trim(),
    ) ?? [];
  return max([name ? index(createScope(frame, true).lookup(name).value, "results") : terms]);
}

const isFlat = ({ type }: Expr): boolean => type !== "list" && type !== "any";

const mayHoldLists = (value: Expr): boolean =>
  !isFlat(value) && !isFlat({ ...value, type: value.element ?? "any" });

/** Checks whether the types allow a list to remain after one level has been flattened. */
const mayNestLists = (terms: Expr): boolean =>
  terms.shape?.kind === "list" ? terms.shape.items.some(mayHoldLists) : mayHoldLists(terms);

function convertItems(frame: Frame, task: Task, keyword: string, terms: Expr): Loop {
  const parts = terms.shape?.kind === "list" ? terms.shape.items : undefined;
  const evaluate = (text: string) =>
    callJinja(createScope(withVariables(frame, { terms: bind(terms) }), false), text, "list").value;
  // HCL flattens all levels, which differs only if the items are themselves lists. `access` selects the item from the
  // loop variable.
  const flattenOnce = (access: string): Expr => {
    const hasLists =
      usesItem(task, String.raw`${access}(\.\d|\[\d|\s*\|\s*(join|first|last)\b)`) ||
      sampleValues(frame, terms)?.flat(2).some(Array.isArray);
    if (hasLists)
      return evaluate(
        "{{ ([terms] if terms is string or terms is mapping else terms) | flatten(levels=1, skip_nulls=false) }}",
      );
    const hasDictionaries = usesItem(task, access + attribute) && !usesItem(task, access + notAttribute);
    if (!hasDictionaries && mayNestLists(terms) && evaluateConstant(frame, terms) === undefined) {
      frame.run.outcomes.record(task.node, getOwner(frame), "translated");
      frame.run.outcomes.differ(task.node, "nested-lists");
    }
    return call("list", "flatten", terms.type === "list" ? terms : list([terms]));
  };
  switch (keyword.replace(/(ansible\.builtin|community\.general)\./, "")) {
    case "loop":
    case "with_list":
      return { items: { ...terms, type: "list" } };
    case "with_items": {
      const spliced = parts?.flatMap((one) => (one.shape?.kind === "list" ? one.shape.items : [one]));
      if (spliced && parts!.every((one) => isFlat(one) || one.shape?.kind === "list"))
        return { items: list(spliced) };
      if (!parts && terms.type === "list" && isFlat({ ...terms, type: terms.element ?? "any" }))
        return { items: terms };
      return { items: flattenOnce("") };
    }
    case "with_flattened":
      return { items: call("list", "flatten", list([terms])) };
    case "with_indexed_items":
      return {
        items: hcl("list")`[for index, item in ${flattenOnce(String.raw`(\.1|\[1\])`)} : [index, item]]`,
      };
    case "with_dict": {
      if (terms.shape?.kind === "object")
        return {
          items: list([...terms.shape.entries].map(([key, value]) => describeEntry(literal(key), value))),
        };
      const fields = new Map([
        ["key", "string" as const],
        ["value", terms.element ?? "any"],
      ]);
      const dictionary = parts ? call("map", "merge", ...parts) : terms;
      const { shape } = frame.body.unit.expand(terms);
      const keys = shape?.kind === "object" ? [...shape.entries.keys()] : undefined;
      // Only Jinja keeps the written order, but one secret or unknown value would hide all keys of its result.
      const isSorted = isSecret(frame, terms) || frame.body.unit.dependsOnSteps(terms);
      const items =
        isSorted || (keys && keys.join() === keys.toSorted().join())
          ? hcl("list")`[for key, value in ${dictionary} : { key = key, value = value }]`
          : evaluate("{{ [terms] | flatten | map('dict2items') | flatten }}");
      return { items: { ...items, element: "map", fields }, isSorted };
    }
    case "with_subelements": {
      const [parents, path, flags] = parts ?? [];
      const name = literalValue(path);
      if (parents === undefined || typeof name !== "string") break;
      const children = name
        .split(".")
        .reduce((value, key) => index(value, key), { source: "parent", type: "any" } as Expr);
      const skips =
        flags?.shape?.kind === "object"
          ? asBool(flags.shape.entries.get("skip_missing") ?? literal(false))
          : literal(false);
      if (literalValue(skips) === undefined) break;
      return {
        items: hcl(
          "list",
        )`concat([], [for parent in ${parents} : [for child in ${literalValue(skips) ? firstValid(children, list([])) : children} : [parent, child]]]...)`,
      };
    }
    case "with_nested":
    case "with_cartesian":
      return {
        items: evaluate(
          "{{ terms[0] | product(*terms[1:]) | map('flatten', levels=1, skip_nulls=false) | list }}",
        ),
      };
    case "with_together":
      return {
        items: evaluate(
          "{{ terms[0] | zip_longest(*terms[1:]) | map('flatten', levels=1, skip_nulls=false) | list }}",
        ),
      };
    case "with_fileglob":
      return { items: list((parts ?? [terms]).flatMap((pattern) => matchFiles(frame, pattern))) };
  }
  return {
    items: evaluate(
      `{{ query('${keyword.slice("with_".length).replace(/\W/g, "")}', ${terms.type === "list" ? "*" : ""}terms) }}`,
    ),
  };
}

const describeEntry = (key: Expr, value: Expr): Expr => object({ key, value });

/** Returns the files that match a pattern, by names under which the task finds them again. */
function matchFiles(frame: Frame, given: Expr): readonly string[] {
  const pattern = String(
    evaluateConstant(frame, given) ??
      abandon("The pattern of with_fileglob is computed. Use the function fileset."),
  );
  if (/[[\]]/.test(pattern) || /[*?]/.test(dirname(pattern)))
    abandon("The pattern of with_fileglob is not supported. Use the function fileset.");
  const name = new RegExp(
    `^(?!\\.)${escapeRegExp(basename(pattern)).replaceAll("\\*", ".*").replaceAll("\\?", ".")}$`,
  );
  const { files } = frame.run.project;
  const directories = listSearchDirectories(frame, "files").map((base) => resolve(base, dirname(pattern)));
  if (!directories.some((one) => files.isAllowed(one)))
    abandon("The pattern of with_fileglob leads out of the project.");
  const found =
    directories
      .map((directory) =>
        files.list(directory).filter((path) => dirname(path) === directory && name.test(basename(path))),
      )
      .find((paths) => paths.length > 0) ?? [];
  return found.map((path) =>
    join(".", relative(frame.roles[0]?.directory ?? dirname(frame.play.play.path), path)),
  );
}
