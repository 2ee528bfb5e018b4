/**
 * @module Tracks gaps, which are source ranges that the parser skipped after a syntax error. They are used to suppress
 * cascading errors.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import { isInvalidExpression } from "../../lang/hcl/syntax-tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";

/**
 * The block types whose items are independent. For example, a syntax error in one local value does not suppress errors
 * in the others.
 */
const containers: readonly string[] = ["circuit", "procedure", "locals"];

/** Returns the ranges of a file that are affected by syntax errors. Further errors in these ranges are suppressed. */
export function findGaps(body: HclBody): readonly SourceRange[] {
  const found: SourceRange[] = [...(body.gaps ?? [])];
  const visit = (inner: HclBody, headers: readonly SourceRange[]): void => {
    for (const item of inner.items) {
      if (item.kind === "block") visitBlock(item, headers);
      else if (isInvalidExpression(item.expression)) found.push(item, item.expression);
    }
  };
  /**
   * Records the parts of a block that could not be parsed. The headers of the enclosing blocks are included, to
   * suppress errors about a missing argument that may be in the unparsed text.
   */
  const visitBlock = (block: Block, headers: readonly SourceRange[]): void => {
    const isContainer = containers.includes(block.type);
    if (block.body.gaps !== undefined) {
      if (isContainer) found.push(block.header, ...block.body.gaps);
      else found.push(block, ...headers);
    }
    visit(block.body, isContainer ? [] : [...headers, block.header]);
  };
  visit(body, []);
  return found;
}

/** Checks whether the compiler may have skipped any step, module or handler in a `circuit` block because of errors. */
export function mayHaveSkippedMembers({ block, steps, calls, handlers }: CircuitDeclaration): boolean {
  const modules = block.body.items.filter((item) => item.kind === "block" && item.type === "module");
  return (
    block.body.gaps !== undefined ||
    calls.length < modules.length ||
    steps.length + handlers.length < findPossibleMembers(block).length
  );
}

/** Checks whether a step or handler with the given name may have been skipped because of an error. */
export function mayHaveSkippedMember(
  circuit: CircuitDeclaration,
  role: "step" | "handler",
  name: string,
): boolean {
  const { labels, isOpen } = findSkippedNames(circuit, role);
  return isOpen || labels.has(name);
}

export interface NamesInUnparsedSource {
  readonly labels: ReadonlySet<string>;
  /** Whether `labels` may be incomplete, because a syntax error hid the name of a step or handler. */
  readonly isOpen: boolean;
}

/**
 * Returns the names of the steps and handlers that may have been skipped because of errors, so that references to them
 * are not reported as unknown.
 * @param role restricts the result to steps or to handlers
 */
export function findSkippedNames(
  { block, steps, handlers }: CircuitDeclaration,
  role?: "step" | "handler",
): NamesInUnparsedSource {
  const other = role === "step" ? "handler" : role === "handler" ? "step" : undefined;
  const written = findPossibleMembers(block).filter(({ type }) => type !== other);
  const known = { step: steps, handler: handlers };
  const isKnown = (type: string, name: string) =>
    (type === "step" || type === "handler") && known[type].some((member) => member.name === name);
  return {
    labels: new Set(
      written.flatMap(({ type, labels }) =>
        labels.map(({ value }) => value).filter((value) => !isKnown(type, value)),
      ),
    ),
    isOpen:
      block.body.gaps !== undefined ||
      written.some(({ type, labels }) => labels.length === 0 && (type === "step" || type === "handler")),
  };
}

/**
 * Returns the `step` and `handler` blocks inside a `circuit` block. Blocks of unknown types are included, because they
 * may be misspelt steps or handlers.
 */
const findPossibleMembers = ({ body }: Block): readonly Block[] =>
  body.items.filter((item): item is Block => item.kind === "block" && !otherBlocks.includes(item.type));

/** The block types other than `step` and `handler` that are recognised inside a `circuit` block. */
const otherBlocks: readonly string[] = [
  "ssh",
  "rollout",
  "moved",
  "hosts",
  "module",
  "maintenance",
  "locals",
];

/** Checks whether a block or any of its nested blocks contains text that could not be parsed. */
export const hasGap = ({ body }: Block): boolean =>
  body.gaps !== undefined || body.items.some((item) => item.kind === "block" && hasGap(item));
