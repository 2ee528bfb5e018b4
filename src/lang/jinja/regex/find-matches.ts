/**
 * @module Matches regular expressions by backtracking, in the same order as Python. Every step is charged to the budget,
 * so a pattern with exponential run time ends with an error. RE2 lacks look-around and back-references, and
 * JavaScript's engine cannot be interrupted and resets groups in repetitions.
 */
import { spend } from "../python/budget.ts";
import { toCharacters } from "../python/value.ts";
import type { Pattern, PatternNode } from "./parse-pattern.ts";

/** A match. Group 0 is the whole match, and a group that did not take part is undefined. */
export interface Match {
  /** The text between the previous match and this one. */
  readonly before: string;
  readonly groups: readonly (string | undefined)[];
}

/** Continues a match at a position, and returns whether the rest of the pattern matched. */
type Continuation = (index: number) => boolean;

/**
 * Yields the matches that do not overlap, from left to right.
 * @param mode the function of Python's `re`: `match` and `fullmatch` try only the start
 */
export function* findMatches(pattern: Pattern, subject: string, mode = "search"): Generator<Match> {
  const matcher = new Matcher(subject);
  let previousEnd = 0;
  let mustAdvance = false;
  for (let start = 0; start <= (mode === "search" ? matcher.text.length : 0); ) {
    let end = start;
    const isMatch = matcher.match(pattern.root, start, (index) => {
      end = index;
      return mode === "fullmatch" ? index === matcher.text.length : !(mustAdvance && index === start);
    });
    if (!isMatch) {
      start++;
      mustAdvance = false;
      continue;
    }
    spend(16 + pattern.groupCount);
    matcher.spans[0] = [start, end];
    const groups = Array.from({ length: pattern.groupCount + 1 }, (_, i) => matcher.readGroup(i));
    yield { before: matcher.slice(previousEnd, start), groups };
    matcher.spans = [];
    mustAdvance = end === start;
    start = previousEnd = end;
  }
}

class Matcher {
  readonly text: string | string[];
  spans: (readonly [number, number] | undefined)[] = [];

  constructor(subject: string) {
    this.text = toCharacters(subject);
  }

  slice(start: number, end: number): string {
    spend((end - start) / 8);
    const part = this.text.slice(start, end);
    return typeof part === "string" ? part : part.join("");
  }

  readGroup(index: number): string | undefined {
    const span = this.spans[index];
    return span && this.slice(...span);
  }

  match(node: PatternNode, index: number, next: Continuation): boolean {
    spend(4);
    switch (node.kind) {
      case "character":
        return index < this.text.length && node.accepts(this.text[index]!) && next(index + 1);
      case "assertion":
        return node.holds(this.text, index) && next(index);
      case "sequence": {
        const from = (item: number, at: number): boolean =>
          item === node.items.length
            ? next(at)
            : this.match(node.items[item]!, at, (end) => from(item + 1, end));
        return from(0, index);
      }
      case "choice":
        return node.items.some((item) => this.match(item, index, next));
      case "group":
        return this.match(node.body, index, (end) => {
          const previous = this.spans[node.index];
          this.spans[node.index] = [index, end];
          if (next(end)) return true;
          this.spans[node.index] = previous;
          return false;
        });
      case "reference": {
        const [start, end] = this.spans[node.index] ?? [];
        if (start === undefined || end === undefined) return false;
        const [a, b] = [this.slice(start, end), this.slice(index, index + end - start)];
        return (
          (node.ignoresCase ? a.toLowerCase() === b.toLowerCase() : a === b) && next(index + end - start)
        );
      }
      case "atomic":
      case "look":
        return this.matchOnce(node, index, next);
      case "repeat":
        return this.matchRepeat(node, index, next);
    }
  }

  /** Matches a node into which the rest of the pattern cannot backtrack. */
  private matchOnce(
    node: Extract<PatternNode, { kind: "atomic" | "look" }>,
    index: number,
    next: Continuation,
  ): boolean {
    spend(this.spans.length);
    const saved = [...this.spans];
    const start = node.kind === "look" ? index - node.distance : index;
    let end = index;
    const isMatch =
      start >= 0 &&
      this.match(node.body, start, (at) => {
        if (node.kind === "atomic") end = at;
        return true;
      });
    if (isMatch !== (node.kind === "look" && node.isNegated) && next(end)) return true;
    this.spans = saved;
    return false;
  }

  private matchRepeat(
    node: Extract<PatternNode, { kind: "repeat" }>,
    index: number,
    next: Continuation,
  ): boolean {
    const { body, min, max, isLazy } = node;
    if (body.kind === "character") {
      // This common case needs no recursion, so it works for long strings.
      const accepts = (count: number) => count < max && this.match(body, index + count, () => true);
      let count = 0;
      for (; ; count++) {
        if (isLazy && count >= min && next(index + count)) return true;
        if (!accepts(count)) break;
      }
      for (; !isLazy && count >= min; count--) if (next(index + count)) return true;
      return false;
    }
    const iterate = (count: number, at: number, previous: number): boolean => {
      if (count < min) return this.match(body, at, (end) => iterate(count + 1, end, previous));
      const again = () =>
        count < max && at !== previous && this.match(body, at, (end) => iterate(count + 1, end, at));
      return isLazy ? next(at) || again() : again() || next(at);
    };
    return iterate(0, index, -1);
  }
}
