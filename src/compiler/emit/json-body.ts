/**
 * @module Converts blocks to OpenTofu's JSON syntax, in which labels are nested objects and repeated blocks are arrays.
 *
 * Source: HCL JSON Syntax Specification, "Structural Elements"; OpenTofu's "JSON Configuration Syntax".
 */
import type { Attribute, Block, HclBody } from "../../lang/hcl/syntax-tree.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { getAttributeForm } from "../json/string-interpretation.ts";
import { expressionToJson, referenceToJson, staticValueToJson } from "./json-expression.ts";

/** A tree that groups blocks by type and labels, as the JSON syntax requires. */
export class BlockTree {
  readonly #members = new Map<string, Json<number>[] | BlockTree>();

  /** Adds the content of a block. The path consists of the block's type followed by its labels. */
  add(path: readonly string[], content: Json<number>): void {
    const [name = "", ...rest] = path;
    const present = this.#members.get(name);
    if (rest.length === 0) {
      if (Array.isArray(present)) present.push(content);
      else this.#members.set(name, [content]);
      return;
    }
    const subtree = present instanceof BlockTree ? present : new BlockTree();
    this.#members.set(name, subtree);
    subtree.add(rest, content);
  }

  toJson(): { readonly [name: string]: Json<number> } {
    return Object.fromEntries(
      [...this.#members].map(([name, member]) => [
        name,
        member instanceof BlockTree ? member.toJson() : member.length === 1 ? member[0]! : member,
      ]),
    );
  }
}

/**
 * Converts the body of a block to JSON.
 *
 * @param origin the source location of a generated block, such as `main.circuit.hcl:12`. It is added as a comment.
 */
export function blockToJson(block: Block, origin?: string): Json<number> {
  const comment = origin === undefined ? {} : { "//": origin };
  return { ...comment, ...bodyToJson(block.body, block.type) };
}

function bodyToJson(body: HclBody, type: string): { readonly [name: string]: Json<number> } {
  const members: Record<string, Json<number>> = {};
  const blocks = new BlockTree();
  for (const item of body.items) {
    if (item.kind === "attribute") members[item.name] = attributeToJson(item, type);
    else blocks.add([item.type, ...item.labels.map((label) => label.value)], blockToJson(item));
  }
  return { ...members, ...blocks.toJson() };
}

function attributeToJson({ name, expression }: Attribute, type: string): Json<number> {
  switch (getAttributeForm(type, name)) {
    case "reference":
      return referenceToJson(expression);
    case "static":
      return staticValueToJson(expression);
    case "evaluated":
      return expressionToJson(expression);
  }
}
