/** The core only checks the host paths whose settings declare a role, so every such setting must have `hostPath`. */
import { expect, test } from "vitest";
import { dataSources, kinds } from "../../src/resources/index.ts";
import {
  type AttributeSchema,
  type BlockSchema,
  isConfigurable,
  showValues,
} from "../../src/values/schema/schema.ts";

/** Recognises a path setting by its name, its description, or a validation that requires a leading slash. */
function holdsPath(
  name: string,
  { type, check, description, localFile, localDirectory, localInputs }: AttributeSchema,
): boolean {
  const isText = ("element" in type ? type.element : type).kind === "string";
  if (!isText || localFile || localDirectory || localInputs) return false;
  const wrap = (path: string) =>
    type.kind === "map" ? { [path]: path } : type.kind === "string" ? path : [path];
  const accepts = (path: string) => check?.(wrap(path), showValues) === undefined;
  return (
    /(^|_)(paths?|dir|directory|cwd|home|socket|devices?)$|_file$/.test(name) ||
    /\bhost paths?\b|\bpath of [^.]*(on the host|socket)/.test(description) ||
    (accepts("/srv/a") && !accepts("srv/a"))
  );
}

function listUndeclared(prefix: string, { attributes, blocks }: BlockSchema): readonly string[] {
  // The files in the ssh block are on the controller.
  const { ssh: _, ...nested } = blocks;
  return [
    ...Object.entries(attributes)
      .filter(([name, one]) => isConfigurable(one) && one.hostPath === undefined && holdsPath(name, one))
      .map(([name]) => `${prefix}.${name}`),
    ...Object.entries(nested).flatMap(([name, block]) => listUndeclared(`${prefix}.${name}`, block)),
  ];
}

test("every setting that holds a host path declares its role", () => {
  expect([
    ...[...kinds].flatMap(([type, { schema }]) => listUndeclared(type, schema)),
    ...[...dataSources].flatMap(([type, { schema }]) => listUndeclared(`data.${type}`, schema)),
  ]).toEqual([]);
});
