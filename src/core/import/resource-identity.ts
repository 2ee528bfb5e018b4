/**
 * @module Defines resource identities, which `import` blocks can use instead of an ID. An identity consists of the host's
 * address and port, and of the settings that select the object on the host.
 *
 * An identity is always derived from the current object, so it changes if a host moves to another address. The engines
 * allow that; terraform-plugin-framework calls it a mutable identity.
 */
import type { Kind } from "../../resources/framework/kind.ts";
import { memoize } from "../../values/memoize.ts";
import { getPath, isWhollyKnown } from "../../values/nested-values.ts";
import { at, type Path } from "../../values/path.ts";
import { numberType, objectOf, stringType, type Type } from "../../values/type.ts";
import { isNull, objectValue, type Value } from "../../values/value.ts";

interface IdentityAttribute {
  readonly name: string;
  readonly type: Type;
  /** Whether an `import` block must set the attribute. */
  readonly isRequired: boolean;
  /** The location of the value in the resource's object. */
  readonly path: Path;
}

export interface IdentitySchema {
  readonly attributes: readonly IdentityAttribute[];
  readonly type: Type;
}

/** The prefix keeps these apart from settings such as the `port` of a firewall rule. */
const hostAttributes: readonly IdentityAttribute[] = [
  { name: "ssh_address", type: stringType, isRequired: true, path: at("ssh", "address") },
  { name: "ssh_port", type: numberType, isRequired: false, path: at("ssh", "port") },
];

/** Returns the identity schema of a kind, or undefined if the kind cannot be imported. */
export const findIdentitySchema = memoize((kind: Kind): IdentitySchema | undefined => {
  if (kind.role === "action" || kind.import === undefined) return undefined;
  const settings = Object.entries(kind.schema.attributes)
    .filter(([name, { identity }]) => identity || kind.occupies.id.from.includes(name))
    .filter(([, { type, sensitive, writeOnly }]) => isIdentityType(type) && !sensitive && !writeOnly)
    .filter(([, { outsideResourceIdentity }]) => !outsideResourceIdentity)
    .map(([name, { type, required }]) => ({ name, type, isRequired: required === true, path: at(name) }));
  const attributes = [...hostAttributes, ...settings];
  return {
    attributes,
    type: objectOf(Object.fromEntries(attributes.map(({ name, type }) => [name, type]))),
  };
});

/** The protocol allows only primitive types and lists of them. */
const isIdentityType = (type: Type): boolean =>
  ["string", "number", "bool"].includes((type.kind === "list" ? type.element : type).kind);

/** Returns the identity of an object, or undefined if the object is null or a part of its identity is not known. */
export function getResourceIdentity({ attributes }: IdentitySchema, object: Value): Value | undefined {
  if (isNull(object)) return undefined;
  const values = new Map<string, Value>();
  for (const { name, path } of attributes) {
    const value = getPath(object, path);
    if (value === undefined || !isWhollyKnown(value)) return undefined;
    values.set(name, value);
  }
  return objectValue(values);
}
