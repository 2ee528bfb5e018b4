/**
 * @module Ranges that were not understood after syntax errors. Further errors about them would only follow from
 * the first.
 */
import type { SourceRange } from "../../diagnostics/source.ts";
import type { Block, Body } from "../../lang/hcl/tree.ts";
import { isInvalidExpression } from "../../lang/hcl/tree.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";

/** Blocks whose items are independent of each other: a gap among them does not affect the others. */
const containers: readonly string[] = ["circuit", "locals"];

/** The ranges in a file about which nothing more is reported. */
export function findGaps(body: Body): readonly SourceRange[] {
  const found: SourceRange[] = [...(body.gaps ?? [])];
  const visit = (inner: Body, headers: readonly SourceRange[]): void => {
    for (const item of inner.items) {
      if (item.kind === "block") visitBlock(item, headers);
      else if (isInvalidExpression(item.expression)) found.push(item, item.expression);
    }
  };
  /** @param headers of the surrounding blocks, which may lack something because of a gap in this one */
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

/** Whether a circuit may have steps, modules or handlers that were not understood. */
export function mayHaveSkippedMembers({ block, steps, calls, handlers }: CircuitDeclaration): boolean {
  const modules = block.body.items.filter((item) => item.kind === "block" && item.type === "module");
  return (
    block.body.gaps !== undefined ||
    calls.length < modules.length ||
    steps.length + handlers.length < findPossibleMembers(block).length
  );
}

/** Whether a circuit may have a step or handler of this name that was not understood. */
export function mayHaveSkippedMember(
  circuit: CircuitDeclaration,
  role: "step" | "handler",
  name: string,
): boolean {
  const { labels, isOpen } = findSkippedNames(circuit, role);
  return isOpen || labels.has(name);
}

export interface SkippedNames {
  readonly labels: ReadonlySet<string>;
  /** Whether there may be any others. */
  readonly isOpen: boolean;
}

/**
 * Possible names of the steps and handlers of a circuit that were not understood.
 *
 * @param role of the one kind only
 */
export function findSkippedNames(
  { block, steps, handlers }: CircuitDeclaration,
  role?: "step" | "handler",
): SkippedNames {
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

/** Steps, handlers, and blocks of unknown types, which may be meant as either. */
const findPossibleMembers = ({ body }: Block): readonly Block[] =>
  body.items.filter((item): item is Block => item.kind === "block" && !otherBlocks.includes(item.type));

/** Block types of a circuit other than steps and handlers. */
const otherBlocks: readonly string[] = ["ssh", "rollout", "moved", "hosts", "module"];

/** Whether the block, or any block in it, has a gap. */
export const hasGap = ({ body }: Block): boolean =>
  body.gaps !== undefined || body.items.some((item) => item.kind === "block" && hasGap(item));
