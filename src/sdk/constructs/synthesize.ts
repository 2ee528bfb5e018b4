/**
 * @module Constructs → a configuration in the JSON syntax of the language. What it compiles to is left to the compiler, so
 * TypeScript and HCL cannot disagree about that.
 */
import type { IConstruct } from "constructs";
import { BlockTree, expressionToJson, getAttributeForm, referenceToJson } from "../../compiler/index.ts";
import type { Json } from "../../values/json/json-tree.ts";
import { Element } from "./element.ts";
import { expressions, hasPlaceholder } from "./placeholder.ts";
import { treeOf } from "./source.ts";
import { SynthesisError } from "./target.ts";

/**
 * The files of an app or stack as JSON values by file name, for assertions and snapshots. Runs no aspects and writes nothing.
 *
 * @throws SynthesisError
 */
export function synthesize(root: IConstruct): Record<string, unknown> {
  const circuits = new BlockTree();
  // In a file that engines read directly: only they know which objects in another provider's resource are blocks.
  const others = new BlockTree();
  for (const element of Element.ownedBy(root)) {
    const path = [element.blockType, ...element.labels];
    if (element.blockType === "circuit") circuits.add(path, circuitJson(element));
    else if (element.blockType === "analyzer") circuits.add(path, elementJson(element));
    else others.add(path, elementJson(element));
  }
  return { "main.circuit.hcl.json": circuits.toJson(), "conn3x.tf.json": others.toJson() };
}

/**
 * One block whose body is an array, which keeps the order between steps and modules (HCL JSON Syntax Specification,
 * "Structural Elements").
 */
function circuitJson(circuit: Element): Json<number> {
  const members = Element.ownedBy(circuit).map((member) => ({
    [member.blockType]: { [member.name]: elementJson(member) },
  }));
  return [[elementJson(circuit), ...members]];
}

const elementJson = (element: Element): Json<number> =>
  bodyJson(element.blockType, element.toBody(), element);

function bodyJson(type: string, body: object, scope: Element): Json<number> {
  if (Array.isArray(body)) return body.map((one) => bodyJson(type, one, scope));
  const given = Object.entries(body).filter(([, value]) => value !== undefined);
  return Object.fromEntries(given.map(([name, value]) => [name, memberJson(type, name, value, scope)]));
}

function memberJson(type: string, name: string, value: unknown, scope: Element): Json<number> {
  const isBlockOfReferences =
    name === "moved" ? type === "circuit" : name === "lifecycle" && type !== "locals";
  if (isBlockOfReferences) return bodyJson(name, Object(value), scope);
  switch (name === "notify" && scope.owner instanceof Element ? "reference" : getAttributeForm(type, name)) {
    case "reference":
      return addressJson(value, scope);
    case "static":
      return constantJson(name, value, scope);
    case "evaluated":
      return expressionToJson(treeOf(value, scope));
  }
}

function addressJson(value: unknown, scope: IConstruct): Json<number> {
  if (Array.isArray(value)) return value.map((one) => addressJson(one, scope));
  if (value instanceof Element) return value.addressFrom(scope);
  const object = Object(value);
  return referenceToJson(treeOf(!expressions.has(object) && "fqn" in object ? object.fqn : value, scope));
}

/** Here an engine would take an expression for literal text. */
function constantJson(name: string, value: unknown, scope: IConstruct): Json<number> {
  const text = JSON.stringify(value);
  if (!hasPlaceholder(text)) return JSON.parse(text);
  throw new SynthesisError(
    scope,
    `The value of "${name}" must be a literal because it is read before expressions are evaluated.`,
  );
}
