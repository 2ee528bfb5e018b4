/**
 * @module Rejects `moved` and `removed` blocks that refer to an instance which is still configured, as OpenTofu and
 * Terraform do. Such a `moved` block would cause the object to be created again, and such a `removed` block would have
 * no effect.
 * Source: the errors "Moved object still exists" and "Removed resource still exists" from `plan` in OpenTofu 1.12 and
 * Terraform 1.11.
 */
import { formatFileAndLine } from "../../../compiler/index.ts";
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { SourceRange } from "../../../diagnostics/source.ts";
import { type InstanceAddress, parseAddress } from "../../../values/address.ts";
import type { PlannedInstance } from "../planned-instance.ts";
import type { PlannerWorkingState } from "../planning-state.ts";
import { collectMovedBlocks, type DeclaredMovedBlock, isMovedFrom, isMovedTo } from "./moved-blocks.ts";
import { collectRemovedBlocks, matchesRemovedBlock } from "./removed-blocks.ts";

type DeclaredInstance = Pick<PlannedInstance, "resource" | "key" | "subject" | "loaded">;

/**
 * Returns one error for each `moved` or `removed` block whose `from` address is still in the configuration. The error
 * names only the first matching instance, because one block can match instances on many hosts.
 */
export function checkStillConfigured({
  loaded,
  planned,
  bypassed,
}: PlannerWorkingState): readonly Diagnostic[] {
  const moves = collectMovedBlocks(loaded.configuration);
  const removals = collectRemovedBlocks(loaded.configuration);
  if (moves.length === 0 && removals.length === 0) return [];
  const instances = [...[...planned.values()].flat(), ...bypassed.listStored()];
  const moved = moves.length === 0 ? [] : instances.map(withAddress);
  const found = [
    ...moves.flatMap((block) => {
      const first = moved.find(({ address }) => isMovedAway(block, moves, address))?.instance;
      return first === undefined ? [] : stillDeclaredError(movedMessage, first, block.range);
    }),
    ...removals.flatMap((block) => {
      const first = instances.find((one) => matchesRemovedBlock(block, one));
      return first === undefined ? [] : stillDeclaredError(removedMessage, first, block.range);
    }),
  ];
  return [...new Map(found.reverse().map((one) => [one.range, one])).values()].reverse();
}

/**
 * Checks whether a `moved` block moves an instance away from an address, and no other block moves an instance to it.
 * Unlike OpenTofu and Terraform, Conn3x allows an address that is reused in this way to stay in the configuration.
 */
const isMovedAway = (
  block: DeclaredMovedBlock,
  moves: readonly DeclaredMovedBlock[],
  address: InstanceAddress,
): boolean =>
  isMovedFrom(block, address) && !moves.some((other) => other !== block && isMovedTo(other, address));

const withAddress = (instance: DeclaredInstance) => ({
  instance,
  address: { ...parseAddress(instance.resource)!, key: instance.key },
});

const movedMessage = {
  code: "moved-object-still-declared",
  summary: "Moved object is still in the configuration",
  meaning: "this moved block gives it a new address",
};
const removedMessage = {
  code: "removed-object-still-declared",
  summary: "Removed object is still in the configuration",
  meaning: "this removed block marks it as removed",
};

function stillDeclaredError(
  { code, summary, meaning }: typeof movedMessage,
  { subject, loaded }: DeclaredInstance,
  range: SourceRange,
): Diagnostic {
  const location = loaded === undefined ? "" : ` at ${formatFileAndLine(loaded.resource.range)}`;
  return errorDiagnostic(
    code,
    summary,
    `${subject.address} is still declared${location}, but ${meaning}. Delete either the declaration or this block.`,
    { range },
  );
}
