/**
 * @module Matches step patterns, such as `site`, `conf*` or `web/nginx/site`. A module name matches all steps of the
 * module, and `site["blog"]` matches a single key.
 */
import { matchesGlob } from "../evaluate/hosts/host-pattern.ts";
import { splitOutsideQuotes } from "./selection-options.ts";

/**
 * The path of a step or handler, such as `web/nginx/site`. It consists of the name of the `circuit` block, any
 * enclosing modules, and the name of the step or handler.
 */
export type StepPath = readonly {
  readonly name: string;
  /** The key with its brackets and quotes, such as `["blog"]`, or an empty string if the segment has no key. */
  readonly key: string;
}[];

/** Parses a step path or pattern, such as `web/site["blog"]/root`, into segments. */
export const parseStepPath = (text: string): StepPath =>
  splitOutsideQuotes(text, "/").map((part) => {
    const [, name = part, key = ""] = /^(.*?)(\[".*"\])$/s.exec(part) ?? [];
    return { name, key };
  });

/**
 * Creates a matcher for a `-step` pattern. For example, `nginx/site` matches the step `web/nginx/site`. Matching only
 * the first segment (the `circuit` block's name) does not count, because a step often has the same name as that block.
 * @returns a predicate, which ignores the step's `for_each` key if `anyOwnKey` is true
 */
export function createStepMatcher(pattern: string): (path: StepPath, anyOwnKey: boolean) => boolean {
  const parts = parseStepPath(pattern);
  return (path, anyOwnKey) => {
    const matchesFrom = (start: number): boolean =>
      parts.every(({ name: glob, key }, offset) => {
        const segment = path[start + offset];
        if (segment === undefined || !matchesGlob(glob, segment.name)) return false;
        return key === "" || (anyOwnKey && segment === path.at(-1)) || key === segment.key;
      });
    return path.some((_, start) => start + parts.length > 1 && matchesFrom(start));
  };
}

/** Formats a step path as a string such as `web/nginx/site`. */
export const formatStepPath = (path: StepPath): string => path.map(({ name, key }) => name + key).join("/");
