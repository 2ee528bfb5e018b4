/** Formats a count with a noun whose plural ends in "s", such as `1 host` or `2 hosts`. */
export const formatCount = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? "" : "s"}`;
