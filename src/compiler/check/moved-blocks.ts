/**
 * @module Reports conflicting `moved` blocks: one source with two destinations, two sources with one destination, and
 * cycles. OpenTofu rejects these as well.
 *
 * Source: https://opentofu.org/docs/language/modules/develop/refactoring/
 */

import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatAddress, formatModulePath } from "../../values/address.ts";
import { formatFileAndLine } from "../declare/labels.ts";
import type { MovedBlock, ResourceOrModuleAddress } from "../model.ts";

/**
 * Reports invalid, duplicate, ambiguous and cyclic `moved` blocks.
 *
 * @param moved all `moved` blocks of one module, whether top-level or nested in a `circuit` block
 */
export function checkMoved(moved: readonly MovedBlock[], report: DiagnosticCallback): void {
  const byFrom = new Map<string, MovedBlockAddressStrings>();
  const byTo = new Map<string, MovedBlockAddressStrings>();
  for (const block of moved) {
    const formatted = formatMove(block);
    if (
      checkEndpoints(block, formatted, report) &&
      checkUnambiguous(formatted, byFrom.get(formatted.from), byTo.get(formatted.to), report)
    ) {
      byFrom.set(formatted.from, formatted);
      byTo.set(formatted.to, formatted);
    }
  }
  checkMoveCycles(byFrom, report);
}

/** A `moved` block whose addresses are formatted as strings. */
interface MovedBlockAddressStrings {
  readonly from: string;
  readonly to: string;
  readonly range: MovedBlock["range"];
}

function formatMove({ from, to, hosts, range }: MovedBlock): MovedBlockAddressStrings {
  const of = (address: ResourceOrModuleAddress, host: string | undefined): string =>
    host === undefined ? formatMoveAddress(address) : `${formatMoveAddress(address)}["${host}/…"]`;
  return { from: of(from, hosts?.from), to: of(to, hosts?.to), range };
}

const formatMoveAddress = ({ modules, resource }: ResourceOrModuleAddress): string =>
  resource === undefined ? formatModulePath({ modules }) : formatAddress({ modules, ...resource });

function checkEndpoints(
  { from, to }: MovedBlock,
  formatted: MovedBlockAddressStrings,
  report: DiagnosticCallback,
): boolean {
  const { range } = formatted;
  const fail = (code: string, summary: string, detail: string): boolean => {
    report(errorDiagnostic(code, summary, detail, { range }));
    return false;
  };
  if ((from.resource === undefined) !== (to.resource === undefined)) {
    return fail(
      "move-kind-mismatch",
      from.resource === undefined
        ? "Cannot move a module to a resource"
        : "Cannot move a resource to a module",
      'The "from" and "to" addresses must both refer to modules, or both refer to resources or resource instances.',
    );
  }
  if (from.resource?.type !== to.resource?.type && isConn3xResource(from) && isConn3xResource(to))
    return fail(
      "resource-type-change",
      "Resource type mismatch",
      `${formatted.from} cannot be moved to ${formatted.to}, because the resource types differ.`,
    );
  if (formatted.from === formatted.to)
    return fail(
      "redundant-move",
      "Redundant moved block",
      `The "from" and "to" addresses are both ${formatted.from}. Remove the block.`,
    );
  return true;
}

const isConn3xResource = ({ resource }: ResourceOrModuleAddress): boolean =>
  resource?.type.startsWith("conn3x_") === true;

/** Checks that no earlier move has the same source or destination, and reports the conflict otherwise. */
function checkUnambiguous(
  { from, to, range }: MovedBlockAddressStrings,
  sameFrom: MovedBlockAddressStrings | undefined,
  sameTo: MovedBlockAddressStrings | undefined,
  report: DiagnosticCallback,
): boolean {
  if (sameFrom?.to === to) {
    const detail = `The same move is already declared at ${formatFileAndLine(sameFrom.range)}. Remove one of the blocks.`;
    report(warningDiagnostic("duplicate-move", `Duplicate move of ${from}`, detail, { range }));
  } else if (sameFrom !== undefined) {
    const detail = `The block at ${formatFileAndLine(sameFrom.range)} moves the object to ${sameFrom.to}, but this block moves it to ${to}. An object can have only one destination, so remove or correct one of the blocks.`;
    report(errorDiagnostic("ambiguous-move-source", `Ambiguous move of ${from}`, detail, { range }));
  } else if (sameTo !== undefined) {
    const detail = `The block at ${formatFileAndLine(sameTo.range)} moves ${sameTo.from} to the same address that this block moves ${from} to. If one object was renamed twice, chain the moves: from the first name to the second, and from the second to the current one.`;
    report(errorDiagnostic("ambiguous-move-destination", `Ambiguous move to ${to}`, detail, { range }));
  }
  return sameFrom === undefined && sameTo === undefined;
}

/**
 * Reports cycles of moves.
 *
 * @param moves the moves keyed by source address. Their destinations must be unique.
 */
function checkMoveCycles(
  moves: ReadonlyMap<string, MovedBlockAddressStrings>,
  report: DiagnosticCallback,
): void {
  const done = new Set<string>();
  for (const { from: start, range } of moves.values()) {
    const names: string[] = [];
    for (let at: string | undefined = start; at !== undefined && !done.has(at); at = moves.get(at)?.to) {
      done.add(at);
      names.push(at);
      if (moves.get(at)?.to === start) {
        const detail = `These moves form a cycle: ${[...names, start].join(" → ")}. Remove one of the moved blocks.`;
        report(errorDiagnostic("move-cycle", "Cycle in moved blocks", detail, { range }));
      }
    }
  }
}
