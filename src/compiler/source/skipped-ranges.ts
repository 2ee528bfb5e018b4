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
const containers: readonly string[] = ["circuit", "locals"];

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

/** Checks whether a circuit may contain steps, modules or handlers that were skipped because of errors. */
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

export interface NamesInSkippedRanges {
  readonly labels: ReadonlySet<string>;
  /** Whether a skipped step or handler has an unreadable name, so that `labels` may be incomplete. */
  readonly isOpen: boolean;
}

/**
 * Returns the possible names of a circuit's steps and handlers that were skipped because of errors.
 *
 * @param role restricts the result to steps or to handlers
 */
export function findSkippedNames(
  { block, steps, handlers }: CircuitDeclaration,
  role?: "step" | "handler",
): NamesInSkippedRanges {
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
 * Returns the `step` and `handler` blocks of a circuit, and any blocks of unknown types, which may be misspellings of
 * either.
 */
const findPossibleMembers = ({ body }: Block): readonly Block[] =>
  body.items.filter((item): item is Block => item.kind === "block" && !otherBlocks.includes(item.type));

/** The types of the blocks in a circuit that are neither steps nor handlers. */
const otherBlocks: readonly string[] = ["ssh", "rollout", "moved", "hosts", "module"];

/** Checks whether a block or any of its nested blocks contains text that could not be parsed. */
export const hasGap = ({ body }: Block): boolean =>
  body.gaps !== undefined || body.items.some((item) => item.kind === "block" && hasGap(item));
