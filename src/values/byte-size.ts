/** @module Parses and formats sizes in the notation of mount(8), fallocate(1) and lvm(8). Units are powers of 1024. */

const units = ["", "K", "M", "G", "T", "P"];

/**
 * Parses a size such as `512M`, `1.5G` or `2GiB`.
 *
 * @returns the size in bytes, or undefined if the string is not a valid size
 */
export function parseSize(text: string): number | undefined {
  const [, amount, unit = ""] = /^(\d+(?:\.\d+)?)(?:([KMGTP])(?:i?B)?)?$/i.exec(text) ?? [];
  if (amount === undefined) return undefined;
  return Math.round(Number(amount) * 1024 ** units.indexOf(unit.toUpperCase()));
}

/** Formats a number of bytes with the largest unit that divides it exactly. */
export function formatSize(bytes: number): string {
  const power = bytes === 0 ? 0 : units.findLastIndex((_, i) => bytes % 1024 ** i === 0);
  return `${bytes / 1024 ** power}${units[power]}`;
}
