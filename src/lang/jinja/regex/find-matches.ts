/**
 * @module Matches regular expressions by backtracking, in the same order as Python. Every step is charged to the budget,
 * so a pattern with exponential run time ends with an error. RE2 lacks look-around and back-references, and
 * JavaScript's engine cannot be interrupted and resets groups in repetitions.
 */
import { failLimit, spend } from "../python/budget.ts";
import { toCharacters } from "../python/value.ts";
import type { Pattern, PatternNode } from "./parse-pattern.ts";

/** A match. Group 0 is the whole match, and a group that did not take part is undefined. */
export interface Match {
  /** The text between the previous match and this one. */
  readonly before: string;
  readonly groups: readonly (string | undefined)[];
}

/** True if the pattern has matched, false to backtrack, or the next step. Returning steps keeps the call stack flat. */
type Step = boolean | (() => Step);

/** Continues with the rest of the pattern at a position. */
type Continuation = (index: number) => Step;

const maxAlternatives = 1_000_000;

/**
 * Yields the matches that do not overlap, from left to right.
 * @param mode the function of Python's `re`: `match` and `fullmatch` try only the start
 */
export function* findMatches(pattern: Pattern, subject: string, mode = "search"): Generator<Match> {
  const matcher = new Matcher(subject);
  let previousEnd = 0;
  let mustAdvance = false;
  for (let start = 0; start <= (mode === "search" ? matcher.text.length : 0);) {
    let end = start;
    const isMatch = matcher.run(pattern.root, start, (index) => {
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

  /** The steps to backtrack to, with the latest one last. */
  private readonly alternatives: Step[] = [];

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

  /** Returns whether a node and its continuation match. Afterwards, nothing can backtrack into the node. */
  run(node: PatternNode, index: number, next: Continuation): boolean {
    const { alternatives } = this;
    const base = alternatives.length;
    let step = this.match(node, index, next);
    while (step !== true && (step || alternatives.length > base)) {
      if (alternatives.length > maxAlternatives) failLimit("A regular expression needs too much memory.");
      step = step ? step() : alternatives.pop()!;
    }
    alternatives.length = base;
    return step;
  }

  /** Returns the first step, and keeps the second one for backtracking. */
  private branch(first: Step, second: Step): Step {
    this.alternatives.push(second);
    return first;
  }

  private match(node: PatternNode, index: number, next: Continuation): Step {
    spend(4);
    switch (node.kind) {
      case "character":
        return index < this.text.length && node.accepts(this.text[index]!) && next(index + 1);
      case "assertion":
        return node.holds(this.text, index) && next(index);
      case "sequence": {
        const from = (item: number, at: number): Step =>
          item === node.items.length
            ? next(at)
            : this.match(node.items[item]!, at, (end) => () => from(item + 1, end));
        return from(0, index);
      }
      case "choice": {
        const from = (item: number): Step =>
          item < node.items.length &&
          this.branch(
            () => this.match(node.items[item]!, index, next),
            () => from(item + 1),
          );
        return from(0);
      }
      case "group":
        return this.match(node.body, index, (end) => {
          const undo = this.createUndo();
          this.spans[node.index] = [index, end];
          return this.branch(() => next(end), undo);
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
      case "look": {
        this.alternatives.push(this.createUndo());
        const start = node.kind === "look" ? index - node.distance : index;
        let end = index;
        const finish = (at: number): boolean => {
          if (node.kind === "atomic") end = at;
          return true;
        };
        const isMatch = start >= 0 && this.run(node.body, start, finish);
        return isMatch !== (node.kind === "look" && node.isNegated) && next(end);
      }
      case "repeat":
        return this.matchRepeat(node, index, next);
    }
  }

  /** Returns a step that restores the current groups and then backtracks further. */
  private createUndo(): Step {
    spend(this.spans.length);
    const saved = [...this.spans];
    return () => {
      this.spans = saved;
      return false;
    };
  }

  private matchRepeat(
    node: Extract<PatternNode, { kind: "repeat" }>,
    index: number,
    next: Continuation,
  ): Step {
    const { body, min, max, isLazy } = node;
    if (body.kind === "character" && !isLazy) {
      // This common case keeps one alternative instead of one for each character.
      let longest = 0;
      while (longest < max && this.match(body, index + longest, () => true)) longest++;
      const from = (count: number): Step =>
        count >= min &&
        this.branch(
          () => next(index + count),
          () => from(count - 1),
        );
      return from(longest);
    }
    const iterate = (count: number, at: number, previous: number): Step => {
      if (count < min) return () => this.match(body, at, (end) => iterate(count + 1, end, previous));
      // Python allows one iteration that matches nothing, and then leaves the repetition.
      const again = () =>
        count < max && at !== previous && this.match(body, at, (end) => iterate(count + 1, end, at));
      const leave = () => next(at);
      return isLazy ? this.branch(leave, again) : this.branch(again, leave);
    };
    return iterate(0, index, -1);
  }
}
