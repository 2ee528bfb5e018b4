/**
 * @module Sizes as mount(8), fallocate(1) and lvm(8) write them: `512M`, `1.5G`, `2GiB`. Units are powers of 1024.
 */
const units = ["", "K", "M", "G", "T", "P"];

export const mebibyte = 1024 ** 2;

/** @returns bytes; undefined for a text that is no size */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?)(?:([KMGTP])(?:iB)?)?$/i.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * 1024 ** units.indexOf(unit.toUpperCase()));
}

/** The exact size in the largest unit that divides it. */
export function formatSize(bytes: number): string {
  const power = bytes === 0 ? 0 : units.findLastIndex((_, i) => bytes % 1024 ** i === 0);
  return `${bytes / 1024 ** power}${units[power]}`;
}
