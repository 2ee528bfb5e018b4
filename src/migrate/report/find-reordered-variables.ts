import { isPlainObject, type Plain } from "../../values/plain-data.ts";
import { list } from "../expression/expr.ts";
import { keyOrderVariable } from "../output/print-expr.ts";
import type { Unit } from "../output/unit.ts";
import type { InventorySummary } from "../project/inventory-summary.ts";

/** Identifies the keys in the source of an HCL list of strings, without their order. */
export const identifyKeys = (source: string): string =>
  (source.match(/"(?:[^"\\]|\\.)*"/g) ?? []).sort().join();

/**
 * Returns the inventory variables that contain a sorted dictionary whose keys a role or play has in another order. The
 * inventory does not record the order of such a dictionary, so Jinja would iterate over it in the other one.
 */
export function findReorderedVariables(
  { hosts }: InventorySummary,
  units: readonly Unit[],
): readonly string[] {
  const ordered = new Set(units.flatMap(({ keyOrders }) => [...keyOrders].map(identifyKeys)));
  const names = new Set<string>();
  if (ordered.size === 0) return [];
  for (const { vars } of hosts.values()) {
    const orders = (vars[keyOrderVariable] ?? []) as readonly string[][];
    const recorded = new Set(orders.map((keys) => identifyKeys(list(keys).source)));
    const isReordered = (value: Plain): boolean => {
      if (!isPlainObject(value)) return Array.isArray(value) && value.some(isReordered);
      const id = identifyKeys(list(Object.keys(value)).source);
      return (ordered.has(id) && !recorded.has(id)) || Object.values(value).some(isReordered);
    };
    for (const [name, value] of Object.entries(vars))
      if (!name.startsWith("conn3x_") && isReordered(value)) names.add(name);
  }
  return [...names];
}
