/** @module Builds fake host responses in the format of `query-output-sections.ts` for tests. */

const boundary = `@${"0".repeat(24)}:`;

/**
 * Encodes records as a response. Each record maps section names to their content, given as a string or a list of lines.
 */
export function encodeResponse(...records: readonly Record<string, string | readonly string[]>[]): Buffer {
  const sections = records
    .flatMap((record) => [...Object.entries(record), ["", ""] as const])
    .map(([name, content]) => `${name}${boundary}${[content].flat().join("\n")}`);
  return Buffer.from(["", "", ...sections].join(boundary));
}
