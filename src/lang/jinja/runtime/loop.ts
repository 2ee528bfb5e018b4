import { isEqual } from "../python/compare.ts";
import { defineBuiltin } from "../python/define-builtin.ts";
import { fail, failUnsupported } from "../python/marker.ts";
import { createFunction, listItems, PythonObject, type Value } from "../python/value.ts";

/**
 * The `loop` variable. Like Jinja2, it tests the loop's condition for an item only when it needs
 * the item, so that the condition sees the changes of earlier iterations.
 */
export class Loop extends PythonObject {
  /** The upper bound for the number of iterations. */
  private readonly capacity: number;
  private readonly depth: number;
  private readonly source: readonly Value[];
  private readonly accepts: (item: Value) => boolean;
  private readonly accepted: Value[] = [];
  private position = 0;
  private index = -1;
  private lastChanged: Value[] | undefined;

  constructor(
    items: Value,
    accepts: (item: Value) => boolean,
    depth: number,
    recurse: (items: Value) => Value,
  ) {
    super("LoopContext", (name) => this.readAttribute(name), defineBuiltin("iterable", recurse));
    this.source = listItems(items, 1);
    this.capacity = this.source.length;
    this.accepts = accepts;
    this.depth = depth;
  }

  get hasIterated(): boolean {
    return this.index >= 0;
  }

  /** Advances to the next item and returns it, or returns `undefined` at the end. */
  next(): Value | undefined {
    const item = this.peek(this.index + 1);
    if (item !== undefined) this.index++;
    if (this.index >= this.capacity) failUnsupported("Extending a list in a loop over that list");
    return item;
  }

  private peek(index: number): Value | undefined {
    while (this.accepted.length <= index && this.position < this.source.length) {
      const item = this.source[this.position++]!;
      if (this.accepts(item)) this.accepted.push(item);
    }
    return this.accepted[index];
  }

  private countItems(): number {
    this.peek(Number.POSITIVE_INFINITY);
    return this.accepted.length;
  }

  private readAttribute(name: string): Value | undefined {
    const { index } = this;
    switch (name) {
      case "index":
      case "index0":
        return BigInt(name === "index" ? index + 1 : index);
      case "revindex":
      case "revindex0":
        return BigInt(this.countItems() - (name === "revindex" ? index : index + 1));
      case "depth":
      case "depth0":
        return BigInt(name === "depth" ? this.depth + 1 : this.depth);
      case "length":
        return BigInt(this.countItems());
      case "first":
        return index === 0;
      case "last":
        return this.peek(index + 1) === undefined;
      case "previtem":
        return this.accepted[index - 1];
      case "nextitem":
        return this.peek(index + 1);
      case "cycle":
        return createFunction((args) =>
          args.length > 0 ? args[index % args.length]! : fail("There is nothing to cycle."),
        );
      case "changed":
        return createFunction((args) => {
          const previous = this.lastChanged;
          this.lastChanged = [...args];
          return !previous || !isEqual(previous, this.lastChanged);
        });
    }
    return undefined;
  }
}
