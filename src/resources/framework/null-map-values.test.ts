/** HCL lets a map of strings contain null, as in `{ PORT = var.port }`. A kind must reject such an entry or leave it out. */
import { expect, test } from "vitest";
import { isServerArgument } from "../../values/schema/attribute-flags.ts";
import { isConfigurable, showValues } from "../../values/schema/schema.ts";
import { documentedKinds } from "../index.ts";

/** The maps that treat a null value like a missing entry. Triggers are only compared, so they may contain anything. */
const acceptsNull =
  /\.triggers$|^(?:command|custom|custom_facts|query|container)\.(?:secret_)?environment$|^container\w*\.(?:labels|options)$|^postgresql_role\.settings$|^repository\.accept_release$/;

/** Sample keys and values. Every map setting accepts at least one combination of them. */
const keys = ["name", "O", "/a", "nofile", "PermitRootLogin"];
const values = ["1", "/b", "1G"];

const maps = documentedKinds().flatMap(({ name: kind, schema }) =>
  Object.entries(schema.attributes)
    .filter(([name, one]) => one.type.kind === "map" && isConfigurable(one) && !isServerArgument(name))
    .map(([name, { check }]) => [`${kind}.${name}`, check] as const),
);

test.each(maps.filter(([name]) => !acceptsNull.test(name)))("%s rejects a null value", (_, check) => {
  const key = keys.find((key) => values.some((value) => check?.({ [key]: value }, showValues) === undefined));
  expect(key).toBeDefined();
  expect(check?.({ [key!]: null }, showValues)).toEqual(expect.any(String));
});

test.each(maps.filter(([name]) => acceptsNull.test(name)))("%s accepts a null value", (_, check) => {
  expect(check?.({ name: null }, showValues)).toBeUndefined();
});
