/** @module Replaces the secrets in a divided string with labels, so that it can be displayed and compared as ordinary text. */
import { diffArrays } from "diff";
import { createSecretFinder, listSecretParts, splitLines } from "../../../values/secrets/divided-lines.ts";
import { getDivision, isSecretPart } from "../../../values/secrets/division.ts";
import type { Division, Value } from "../../../values/value.ts";
import { maxEditedLines } from "../text-diff.ts";

const labels = {
  plain: "(sensitive)",
  unchanged: "(sensitive, unchanged)",
  changed: "(sensitive, changed)",
};

/** Returns the masked text of a string, or undefined if it is not divided. */
export function maskText(value: Value): string | undefined {
  const division = getDivision(value);
  return division && maskLines([division], [])[0];
}

/**
 * Returns the masked texts of two versions of a string. They depend on the secrets only through their labels, which state
 * whether a secret has changed.
 *
 * @returns undefined unless the public text of both is known. An old version without marks may have come from a host.
 */
export function maskChange(before: Value, after: Value): readonly [string, string] | undefined {
  const old = getDivision(before);
  const now = typeof after.data === "string" && !after.marks?.size ? [after.data] : getDivision(after);
  if (old === undefined || now === undefined) return undefined;
  const [oldLines, newLines] = [splitLines(old), splitLines(now)];
  const blocks = alignLines(oldLines, newLines);
  if (blocks === undefined) return undefined;
  // A removed line may have a literal password that the new version takes from a sensitive variable.
  const findSecrets = createSecretFinder(blocks.flatMap(({ isCommon, added }) => (isCommon ? [] : added)));
  const masked = blocks.map(({ isCommon, removed, added }) =>
    maskBlock(isCommon ? removed : removed.map(findSecrets), added),
  );
  return [masked.flatMap(([lines]) => lines).join("\n"), masked.flatMap(([, lines]) => lines).join("\n")];
}

/** Adjacent lines of the old version, and the lines that take their place. */
interface Block {
  /** Whether the lines have the same public text. */
  readonly isCommon: boolean;
  readonly removed: readonly Division[];
  readonly added: readonly Division[];
}

/** Compares the public text of two versions. Returns undefined if too many lines differ. */
function alignLines(before: readonly Division[], after: readonly Division[]): readonly Block[] | undefined {
  const toShape = (line: Division): string => line.filter((_, index) => !isSecretPart(index)).join("\n");
  const runs = diffArrays(before.map(toShape), after.map(toShape), { maxEditLength: maxEditedLines });
  if (runs === undefined) return undefined;
  const [oldLines, newLines] = [before.values(), after.values()];
  const take = (lines: Iterator<Division>, count: number): Division[] =>
    Array.from({ length: count }, () => lines.next().value as Division);
  const blocks: Block[] = [];
  for (const run of runs) {
    const isCommon = !run.added && !run.removed;
    const previous = !isCommon && blocks.at(-1)?.isCommon === false ? blocks.pop() : undefined;
    blocks.push({
      isCommon,
      removed: [...(previous?.removed ?? []), ...take(oldLines, run.added ? 0 : run.count)],
      added: [...(previous?.added ?? []), ...take(newLines, run.removed ? 0 : run.count)],
    });
  }
  return blocks;
}

/** Masks both sides of a block. Their secrets are compared in order if each side has the same number of them. */
function maskBlock(removed: readonly Division[], added: readonly Division[]): readonly [string[], string[]] {
  const [old, now] = [removed.flatMap(listSecretParts), added.flatMap(listSecretParts)];
  const areEqual = old.length === now.length ? old.map((secret, index) => secret === now[index]) : [];
  const oldLabels = areEqual.map((isEqual) => (isEqual ? labels.unchanged : labels.plain));
  const newLabels = areEqual.map((isEqual) => (isEqual ? labels.unchanged : labels.changed));
  return [maskLines(removed, oldLabels), maskLines(added, newLabels)];
}

function maskLines(lines: readonly Division[], secretLabels: readonly string[]): string[] {
  const remaining = secretLabels.values();
  const takeLabel = (): string => remaining.next().value ?? labels.plain;
  return lines.map((line) => line.map((part, index) => (isSecretPart(index) ? takeLabel() : part)).join(""));
}
