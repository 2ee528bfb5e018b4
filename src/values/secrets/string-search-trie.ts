/**
 * @module Searches text for many strings at once. The search time does not depend on the number of strings. The index
 * is a trie whose keys double in length at each level, so it stays small even for multi-megabyte strings.
 */

/** A trie node for the strings that share a prefix. */
interface TrieNode {
  /**
   * The strings stored at this trie node, grouped by length. Strings at least twice as long as the node's prefix are
   * stored in its children.
   */
  readonly byLength: Map<number, Set<string>>;
  /** The child nodes, which hold longer strings. Their keys are prefixes twice as long as this node's prefix. */
  readonly children: Map<string, TrieNode>;
}

/** An index of strings that can quickly find which of them occur at a given position in some text. */
export class StringSearchTrie {
  readonly #roots = new Map<string, TrieNode>();
  /** The digests of the roots' keys. They rule out most positions of a text without creating a substring. */
  readonly #rootDigests = new Set<number>();
  readonly #minLength: number;

  /** @param minLength the length, in characters, of the shortest string that may be added */
  constructor(minLength: number) {
    this.#minLength = minLength;
  }

  add(string: string): void {
    this.#rootDigests.add(this.#digestRootKey(string, 0));
    let level = this.#roots;
    for (let size = this.#minLength; ; size *= 2) {
      const prefix = string.slice(0, size);
      const node = level.getOrInsertComputed(prefix, () => ({ byLength: new Map(), children: new Map() }));
      if (string.length < 2 * size) {
        node.byLength.getOrInsertComputed(string.length, () => new Set()).add(string);
        return;
      }
      level = node.children;
    }
  }

  /**
   * Returns the indexed strings that start at a position in the text, in no particular order, or undefined if no string
   * matches.
   */
  findAt(text: string, position: number): readonly string[] | undefined {
    if (!this.#rootDigests.has(this.#digestRootKey(text, position))) return undefined;
    let found: string[] | undefined;
    let level = this.#roots;
    for (let size = this.#minLength; position + size <= text.length; size *= 2) {
      const node = level.get(text.slice(position, position + size));
      if (node === undefined) break;
      for (const [length, strings] of node.byLength) {
        const candidate = text.slice(position, position + length);
        if (!strings.has(candidate)) continue;
        found ??= [];
        found.push(candidate);
      }
      level = node.children;
    }
    return found;
  }

  /** Combines the first and the last character of the root key that starts at a position. */
  #digestRootKey(text: string, position: number): number {
    return (text.charCodeAt(position) << 8) ^ text.charCodeAt(position + this.#minLength - 1);
  }
}
