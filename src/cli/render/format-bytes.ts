/** @module Formats sizes for display. */

const units = ["KiB", "MiB", "GiB", "TiB"];

/** Formats a number of bytes as `512 B` or `1.5 MiB`. */
export function formatBytes(bytes: number): string {
  const unit = units.findLastIndex((_, i) => bytes >= 1024 ** (i + 1));
  return unit === -1 ? `${bytes} B` : `${(bytes / 1024 ** (unit + 1)).toFixed(1)} ${units[unit]}`;
}
