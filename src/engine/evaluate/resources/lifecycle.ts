/**
 * @module Parses the static settings of a resource's `lifecycle` block.
 * Source: https://opentofu.org/docs/language/meta-arguments/lifecycle/
 */

import type { CustomCondition } from "../../../compiler/index.ts";
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { findClosestName, suggestText } from "../../../diagnostics/suggestions.ts";
import { findReferences } from "../../../lang/eval/references.ts";
import {
  type Attribute,
  type Block,
  type Expression,
  findAttribute,
  type HclBody,
} from "../../../lang/hcl/syntax-tree.ts";
import { formatPath, type Path } from "../../../values/path.ts";
import { listPublicNames } from "../../../values/schema/attribute-flags.ts";
import type { BlockSchema } from "../../../values/schema/schema.ts";
import { literalPath } from "../names/traversal.ts";
import { type ReplaceTrigger, readTriggers } from "./replace-triggers.ts";

export interface Lifecycle {
  readonly preventDestroy: boolean;
  /** Whether `destroy = false` is set, so that objects are forgotten instead of destroyed. It overrides `preventDestroy`. */
  readonly skipDestroy: boolean;
  /**
   * The value of `create_before_destroy` in this block. A resource can also inherit the behaviour from its dependents.
   */
  readonly createBeforeDestroy: boolean;
  /**
   * The attributes listed in `ignore_changes`. They keep their values from the state even if the configuration differs.
   */
  readonly ignoreChanges: readonly Path[] | "all";
  /** The references that force a replacement of each instance when they change. */
  readonly replaceTriggeredBy: readonly ReplaceTrigger[];
  /** The conditions that must be true before an instance is planned or applied. */
  readonly preconditions: readonly CustomCondition[];
  /**
   * The conditions that are checked after an instance is planned or applied. They access the instance through `self`.
   */
  readonly postconditions: readonly CustomCondition[];
}

const defaultLifecycle: Lifecycle = {
  preventDestroy: false,
  skipDestroy: false,
  createBeforeDestroy: false,
  ignoreChanges: [],
  replaceTriggeredBy: [],
  preconditions: [],
  postconditions: [],
};

/**
 * Parses a `lifecycle` block, or returns the defaults if the resource has no such block.
 *
 * @param schema the schema of the resource type
 * @param addresses the addresses of all resources in the module
 */
export function readLifecycle(
  body: HclBody | undefined,
  schema: BlockSchema,
  addresses: ReadonlySet<string>,
  report: DiagnosticCallback,
): Lifecycle {
  if (body === undefined) return defaultLifecycle;
  let lifecycle = defaultLifecycle;
  for (const item of body.items) {
    if (item.kind === "block") lifecycle = withCondition(lifecycle, item);
    else lifecycle = { ...lifecycle, ...readArgument(item, schema, addresses, report) };
  }
  return lifecycle;
}

/**
 * Adds a `precondition` or `postcondition` block to the lifecycle. An incomplete block is skipped because the compiler
 * has already reported it.
 */
function withCondition(lifecycle: Lifecycle, block: Block): Lifecycle {
  const [condition, message] = ["condition", "error_message"].map(
    (name) => findAttribute(block.body, name)?.expression,
  );
  const list = { precondition: "preconditions", postcondition: "postconditions" } as const;
  if (block.type !== "precondition" && block.type !== "postcondition") return lifecycle;
  if (condition === undefined || message === undefined) return lifecycle;
  const name = list[block.type];
  return { ...lifecycle, [name]: [...lifecycle[name], { condition, message, range: block.header }] };
}

function readArgument(
  item: Attribute,
  schema: BlockSchema,
  addresses: ReadonlySet<string>,
  report: DiagnosticCallback,
): Partial<Lifecycle> {
  switch (item.name) {
    case "prevent_destroy":
      if (findReferences(item.expression).length === 0) return { preventDestroy: readFlag(item, report) };
      report(computedPreventDestroyError(item.expression));
      return {};
    case "destroy":
      return { skipDestroy: !readFlag(item, report) };
    case "create_before_destroy":
      return { createBeforeDestroy: readFlag(item, report) };
    case "ignore_changes":
      return { ignoreChanges: readIgnoreChanges(item, schema, report) };
    case "replace_triggered_by":
      return { replaceTriggeredBy: readTriggers(item.expression, addresses, report) };
    default:
      // The compiler reads `enabled` and reports unknown names.
      return {};
  }
}

function readFlag({ name, expression }: Attribute, report: DiagnosticCallback): boolean {
  if (expression.kind === "keyword" && expression.value !== null) return expression.value;
  report(
    errorDiagnostic(
      "literal-required",
      `Literal value required for "${name}"`,
      "The value must be the literal true or false. References and other expressions are not allowed here.",
      {
        range: expression,
      },
    ),
  );
  return false;
}

function readIgnoreChanges(
  { expression }: Attribute,
  schema: BlockSchema,
  report: DiagnosticCallback,
): Lifecycle["ignoreChanges"] {
  if (expression.kind === "variable" && expression.name === "all") return "all";
  if (expression.kind !== "tuple") {
    report(
      invalidIgnoreChangesError(
        expression,
        "The value must be a list of arguments, such as [mode, owner], or the keyword all.",
      ),
    );
    return [];
  }
  return expression.items.flatMap((item) => {
    const path = literalPath(item);
    const detail = path === undefined ? pathSyntaxHint : checkSchemaPath(schema, path);
    if (detail === undefined) return [path!];
    report(invalidIgnoreChangesError(item, detail));
    return [];
  });
}

const pathSyntaxHint =
  'Write argument names without quotes. To refer to one element of an argument, use an index, as in environment["LOG_LEVEL"].';

/** Returns an error message if a path does not exist in the schema, and undefined otherwise. */
function checkSchemaPath(schema: BlockSchema, path: Path): string | undefined {
  const [first, ...rest] = path;
  if (first === undefined || !("attribute" in first)) return pathSyntaxHint;
  const { attribute: name } = first;
  if (Object.hasOwn(schema.attributes, name)) return undefined;
  if (!Object.hasOwn(schema.blocks, name)) {
    const near = findClosestName(name, listPublicNames(schema));
    return `The argument "${name}" does not exist.${near === undefined ? "" : ` ${suggestText(near)}`}`;
  }
  const block = schema.blocks[name]!;
  const inner = rest[0] !== undefined && "index" in rest[0] ? rest.slice(1) : rest;
  const detail = inner.length === 0 ? undefined : checkSchemaPath(block, inner);
  return detail === undefined ? undefined : `In ${formatPath(path)}: ${detail}`;
}

const invalidIgnoreChangesError = (range: Expression, detail: string): Diagnostic =>
  errorDiagnostic("invalid-ignore-changes", 'Invalid "ignore_changes" argument', detail, {
    range,
  });

const computedPreventDestroyError = (range: Expression): Diagnostic =>
  errorDiagnostic(
    "unsupported-feature",
    'Unsupported reference in "prevent_destroy"',
    "The embedded engine supports only the literals true and false here. Use -engine=tofu.",
    { range },
  );
