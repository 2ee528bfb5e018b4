/**
 * @module Expands host names that contain ranges or a port, as defined in Ansible's guide "How to build your
 * inventory".
 */
import { inventoryErrorAt } from "../inventory-error.ts";

const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";

/**
 * The maximum number of hosts in one pattern, so that a mistyped range causes an error instead of exhausting memory.
 */
const maxHosts = 100_000;

/**
 * Expands a host pattern to host names and an optional port. For example, `db-[a:b][1:3:2]:2222` expands to `db-a1`,
 * `db-a3`, `db-b1` and `db-b3` on port 2222.
 *
 * @throws InventoryError if a range is invalid
 */
export function expandHostPattern(
  pattern: string,
  location: string,
): { readonly names: readonly string[]; readonly port: number | undefined } {
  const [, name = pattern, port] = /^((?:[^:[\]]|\[[^\]]*\])+):(\d+)$/.exec(pattern) ?? [];
  let names = [""];
  for (const [index, part] of name.split(/\[([^\]]*)\]/).entries()) {
    const endings = index % 2 === 0 ? [part] : expandRange(part, maxHosts / names.length, location);
    names = names.flatMap((start) => endings.map((ending) => start + ending));
  }
  return { names, port: port === undefined ? undefined : Number(port) };
}

function expandRange(range: string, maxLength: number, location: string): readonly string[] {
  const invalid = (reason: string) => inventoryErrorAt(location, `the range [${range}] ${reason}`);
  if (!/^(\d*:\d+|[a-z]:[a-z])(:[1-9]\d*)?$/i.test(range))
    throw invalid(
      "must have the form [BEGIN:END] or [BEGIN:END:STEP], where both bounds are numbers or both are letters",
    );
  const [begin = "", end = "", step = "1"] = range.split(":");
  const isNumeric = /\d/.test(end);
  const position = (bound: string): number => (isNumeric ? Number(bound) : letters.indexOf(bound));
  const width = /^0\d/.test(begin) ? begin.length : 0;
  if (width > 0 && end.length !== width)
    throw invalid("is zero-padded, so both bounds must have the same number of digits");
  const length = Math.floor((position(end) - position(begin)) / Number(step)) + 1;
  if (length < 1) throw invalid("is empty because its end is lower than its start");
  if (length > maxLength) throw invalid(`expands to more than ${maxHosts} hosts`);
  return Array.from({ length }, (_, index) => {
    const at = position(begin) + index * Number(step);
    return isNumeric ? String(at).padStart(width, "0") : letters.charAt(at);
  });
}
