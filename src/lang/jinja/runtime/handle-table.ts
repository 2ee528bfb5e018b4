import { spend, stepCost } from "../python/budget.ts";
import { PythonObject, type Value } from "../python/value.ts";
import type { Slot } from "./minijinja.ts";
import { concatenate } from "./output.ts";

/** Returns the name of a template's variable in MiniJinja. The prefix separates it from keywords and temporaries. */
export const toLocalName = (name: string): string =>
  /^\w+$/.test(name) ? `v_${name}` : `u_${Buffer.from(name).toString("hex")}`;

const macro = new PythonObject("Macro");

/** Holds the Python values of one run, which MiniJinja refers to by positive numbers. */
export class HandleTable {
  private readonly values: Value[] = [null];
  /** The literal text of all templates, which output refers to by negative numbers. */
  private readonly texts: readonly string[];

  constructor(texts: readonly string[]) {
    this.texts = texts;
  }

  /** Returns a new handle for a value. */
  add(value: Value): number {
    return this.values.push(value) - 1;
  }

  /** Returns the value of a slot, or `undefined` if the slot is empty. */
  read(slot: Slot): Value | undefined {
    if (typeof slot === "number") return this.values[slot];
    if (typeof slot === "string") return concatenate(this.readOutput(slot));
    if (!(slot instanceof Map)) return undefined;
    if (slot.has("arguments")) return macro;
    return new PythonObject("TemplateModule", (name) =>
      name.startsWith("_") ? undefined : this.read(slot.get(toLocalName(name))),
    );
  }

  /** Returns the values in output, which is a list of numbers that each end with a comma. */
  readOutput(output: string): Value[] {
    spend((output.length * stepCost) / 8);
    const numbers = output.split(",").slice(0, -1).map(Number);
    return numbers.map((number) => (number < 0 ? this.texts[-number - 1]! : (this.values[number] as Value)));
  }
}
