/** @module Shares the result of a computation between all hosts that have the same definitions for its inputs. */

/** The names that a computation has read, in order, each with the identity of its definition. */
export type Reads = Map<string, unknown>;

type Node<T> = { result?: T; name?: string; readonly branches: Map<unknown, Node<T>> };

/**
 * A decision tree over the variables that a deterministic computation reads. The next name that it reads depends only on
 * the definitions of the earlier names, so a lookup takes one step for each name, however many hosts there are.
 */
export class CachedResults<T> {
  readonly #root: Node<T> = { branches: new Map() };

  /** @param getDefinition returns the identity of a name's definition for the current host */
  find(getDefinition: (name: string) => unknown): T | undefined {
    let node: Node<T> | undefined = this.#root;
    while (node?.name !== undefined) node = node.branches.get(getDefinition(node.name));
    return node?.result;
  }

  add(reads: Reads, result: T): void {
    let node = this.#root;
    for (const [name, definition] of reads) {
      // A computation that has exceeded a limit may have stopped earlier or later than the others.
      if (node.result !== undefined || (node.name ?? name) !== name) return;
      node.name = name;
      node = node.branches.getOrInsertComputed(definition, () => ({ branches: new Map() }));
    }
    node.result = result;
  }
}
