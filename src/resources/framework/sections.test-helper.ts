/**
 * @module Answers of hosts for tests, in the format of `sections.ts`.
 */

const boundary = `@${"0".repeat(24)}:`;

/** @param records for each, the content of its sections by name; a list stands for lines */
export function answerOf(...records: readonly Record<string, string | readonly string[]>[]): Buffer {
  const sections = records
    .flatMap((record) => [...Object.entries(record), ["", ""] as const])
    .map(([name, content]) => `${name}${boundary}${[content].flat().join("\n")}`);
  return Buffer.from(["", "", ...sections].join(boundary));
}
