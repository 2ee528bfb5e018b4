/**
 * @module `moved` blocks that contradict each other: one source with two targets, two sources with one target, cycles.
 * OpenTofu refuses them, too. Source: https://opentofu.org/docs/language/modules/develop/refactoring/
 */

import type { Report } from "../../diagnostics/diagnostic.ts";
import { errorDiagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { formatAddress, moduleText } from "../../values/address.ts";
import { fileAndLine } from "../declare/labels.ts";
import type { Address, Moved } from "../model.ts";

/** @param moved all moves of one configuration, with those of its circuits */
export function checkMoved(moved: readonly Moved[], report: Report): void {
  const byFrom = new Map<string, Named>();
  const byTo = new Map<string, Named>();
  for (const block of moved) {
    const named = namesOf(block);
    if (mayBecome(block, named, report) && isNew(named, byFrom.get(named.from), byTo.get(named.to), report)) {
      byFrom.set(named.from, named);
      byTo.set(named.to, named);
    }
  }
  checkCircles(byFrom, report);
}

/** A block, with its addresses as text. */
interface Named {
  readonly from: string;
  readonly to: string;
  readonly range: Moved["range"];
}

function namesOf({ from, to, hosts, range }: Moved): Named {
  const of = (address: Address, host: string | undefined): string =>
    host === undefined ? textOf(address) : `${textOf(address)}["${host}/…"]`;
  return { from: of(from, hosts?.from), to: of(to, hosts?.to), range };
}

const textOf = ({ modules, resource }: Address): string =>
  resource === undefined ? moduleText({ modules }) : formatAddress({ modules, ...resource });

function mayBecome({ from, to }: Moved, named: Named, report: Report): boolean {
  const { range } = named;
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
  if (from.resource?.type !== to.resource?.type && isOurs(from) && isOurs(to))
    return fail(
      "resource-type-change",
      "Resource type mismatch",
      `${named.from} cannot be moved to ${named.to}, because the resource types differ.`,
    );
  if (named.from === named.to)
    return fail(
      "redundant-move",
      "Redundant moved block",
      `The "from" and "to" addresses are both ${named.from}. Remove the block.`,
    );
  return true;
}

const isOurs = ({ resource }: Address): boolean => resource?.type.startsWith("conn3x_") === true;

/** Whether it may be followed beside an earlier block with the same `from`, and one with the same `to`. */
function isNew(
  { from, to, range }: Named,
  sameFrom: Named | undefined,
  sameTo: Named | undefined,
  report: Report,
): boolean {
  if (sameFrom?.to === to) {
    const detail = `The same move is already declared at ${fileAndLine(sameFrom.range)}. Remove one of the blocks.`;
    report(warningDiagnostic("duplicate-move", `Duplicate move of ${from}`, detail, { range }));
  } else if (sameFrom !== undefined) {
    const detail = `The block at ${fileAndLine(sameFrom.range)} moves it to ${sameFrom.to}, but this block moves it to ${to}. An object can have only one destination, so remove or correct one of the blocks.`;
    report(errorDiagnostic("ambiguous-move-source", `Ambiguous move of ${from}`, detail, { range }));
  } else if (sameTo !== undefined) {
    const detail = `The block at ${fileAndLine(sameTo.range)} moves ${sameTo.from} to this address, and this block moves ${from} to it. If one object was renamed twice, chain the moves: from the first name to the second, and from the second to the current one.`;
    report(errorDiagnostic("ambiguous-move-destination", `Ambiguous move to ${to}`, detail, { range }));
  }
  return sameFrom === undefined && sameTo === undefined;
}

/** @param moves no two of them have the same target */
function checkCircles(moves: ReadonlyMap<string, Named>, report: Report): void {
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
