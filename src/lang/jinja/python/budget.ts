/**
 * @module Bounds the time and memory of an evaluation. One unit is the cost of copying a list item or four characters.
 * The evaluations that a variable resolver starts share the budget of the outermost evaluation.
 */
import { Marker } from "./marker.ts";

const maxUnits = 80_000_000;
const maxStringLength = 32 * 1024 * 1024;
const maxListLength = 2_000_000;
const maxDepth = 64;
/** Catches operations that cost much more than they are charged. The units normally run out within about ten seconds. */
const maxCpuMicroseconds = 60_000_000;

/** The cost of one interpreted operation, such as evaluating a node or visiting an item. */
export const stepCost = 8;
/** The cost of a new list or dictionary without its items, which reflects its size in memory. */
export const containerCost = 64;

let remaining = Number.POSITIVE_INFINITY;
let depth = 0;
let charges = 0;
let start: NodeJS.CpuUsage | undefined;

/** Runs an evaluation within the budget. */
export function withBudget<T>(evaluate: (isOutermost: boolean) => T): T {
  if (depth >= maxDepth) failLimit("Variables or templates refer to each other in a loop, or too deeply.");
  if (depth++ === 0) [remaining, charges, start] = [maxUnits, 0, undefined];
  try {
    return evaluate(depth === 1);
  } finally {
    if (--depth === 0) remaining = Number.POSITIVE_INFINITY;
  }
}

/** Charges units of work, and fails if the budget is used up. */
export function spend(units: number): void {
  remaining -= units;
  if (++charges % 4096 === 0 && depth > 0) {
    start ??= process.cpuUsage();
    if (process.cpuUsage(start).user > maxCpuMicroseconds) remaining = -1;
  }
  if (!(remaining >= 0))
    failLimit("The template needs too much time or memory. Reduce its loops or its data.");
}

/** Charges for a string. Call it before creating a string that can be much longer than its inputs. */
export function reserveString(length: number): void {
  if (length > maxStringLength) failLimit("A string in the template is longer than 32 MiB.");
  spend(Math.max(length, 0) / 4);
}

/** Charges for a list. Call it before creating a list that can be much longer than its inputs. */
export function reserveList(length: number): void {
  if (length > maxListLength) failLimit("A list in the template has more than two million items.");
  spend(Math.max(length, 0));
}

/** Charges for a search in a string. V8 can need quadratic time if the substring has more than 250 characters. */
export function chargeSearch(text: string, substring: string): void {
  spend((text.length / 16) * (substring.length > 250 ? substring.length / 16 : 1));
}

/** Joins strings within the budget. */
export function joinStrings(parts: readonly string[], separator = ""): string {
  reserveString(parts.reduce((length, part) => length + part.length + separator.length, 0));
  return parts.join(separator);
}

/** Ends the evaluation because it exceeds a limit. */
export function failLimit(reason: string): never {
  throw new Marker("limit", reason);
}
