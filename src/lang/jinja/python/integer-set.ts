import { spend } from "./budget.ts";

/** Marks the slot of a removed item. */
const removed = Symbol("removed");

/**
 * A set of integers that iterates in the same order as in CPython, where the order follows from the hash table.
 * The order of strings changes with each start of Python, so it cannot and need not be reproduced.
 */
export class IntegerSet {
  private slots: (bigint | typeof removed | undefined)[] = new Array(8).fill(undefined);
  private usedSlots = 0;
  size = 0;

  constructor(items: Iterable<bigint> = []) {
    for (const item of items) this.add(item);
  }

  get items(): bigint[] {
    return this.slots.filter((slot) => typeof slot === "bigint");
  }

  has(item: bigint): boolean {
    return this.slots[this.findSlot(item)] === item;
  }

  add(item: bigint): void {
    const index = this.findSlot(item);
    if (this.slots[index] === item) return;
    const isNewSlot = this.slots[index] === undefined;
    this.slots[index] = item;
    this.size++;
    if (isNewSlot && ++this.usedSlots * 5 >= (this.slots.length - 1) * 3)
      this.resize(this.size * (this.size > 50_000 ? 2 : 4));
  }

  delete(item: bigint): void {
    if (!this.has(item)) return;
    this.slots[this.findSlot(item)] = removed;
    this.size--;
  }

  /** Adds the items of another set. CPython makes room for all of them first. */
  merge(other: IntegerSet): this {
    if ((this.usedSlots + other.size) * 5 >= (this.slots.length - 1) * 3)
      this.resize((this.size + other.size) * 2);
    if (this.usedSlots > 0 || this.slots.length !== other.slots.length)
      for (const item of other.items) this.add(item);
    else [this.slots, this.usedSlots, this.size] = [[...other.slots], other.usedSlots, other.size];
    return this;
  }

  private resize(minimum: number): void {
    const { items } = this;
    let length = 8;
    while (length <= minimum) length *= 2;
    this.slots = new Array(length).fill(undefined);
    for (const item of items) this.slots[this.findSlot(item)] = item;
    this.usedSlots = this.size;
  }

  /** Returns the slot that holds an item, or the slot into which it would be inserted. */
  private findSlot(item: bigint): number {
    const mask = this.slots.length - 1;
    const hash = item % (2n ** 61n - 1n);
    let perturbation = BigInt.asUintN(64, hash === -1n ? -2n : hash);
    let reusable: number | undefined;
    for (let start = Number(perturbation & BigInt(mask)); ;) {
      spend(16);
      for (let i = start; i <= (start + 9 <= mask ? start + 9 : start); i++) {
        if (this.slots[i] === item) return i;
        if (this.slots[i] === undefined) return reusable ?? i;
        if (this.slots[i] === removed) reusable = i;
      }
      perturbation >>= 5n;
      start = Number((BigInt(start) * 5n + 1n + perturbation) & BigInt(mask));
    }
  }
}
