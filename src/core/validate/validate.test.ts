import { expect, test } from "vitest";
import { sshBlock } from "../../host/login/index.ts";
import { isEntries } from "../../values/compact-entries.ts";
import { fromPlain } from "../../values/plain-data.ts";
import { schemaType } from "../../values/schema/schema.ts";
import { stringType } from "../../values/type.ts";
import { nullValue, objectValue, stringValue, unknownValue, type Value } from "../../values/value.ts";
import { validateBlock } from "./validate.ts";

const login = (settings: Readonly<Record<string, Value>>): Value => {
  const unset = Object.keys(sshBlock.attributes).map((name) => [name, null]);
  const plain = fromPlain(Object.fromEntries(unset), schemaType(sshBlock));
  if (!isEntries(plain.data)) throw new Error("an object");
  return objectValue(new Map([...plain.data, ...Object.entries(settings)]));
};

const problems = (settings: Readonly<Record<string, Value>>) =>
  validateBlock(sshBlock, login(settings), []).map(({ summary }) => summary);

test("allows only one of several mutually exclusive settings", () => {
  const both = { proxy_command: stringValue("nc %h %p"), proxy_jump: stringValue("bastion") };
  expect(problems(both)).toEqual(["Conflicting settings"]);
  expect(problems({ ...both, proxy_jump: nullValue(stringType) })).toEqual([]);
});

test("reports no conflict for an unknown value, which may turn out to be null", () => {
  const both = { proxy_command: unknownValue(stringType), proxy_jump: unknownValue(stringType) };
  expect(problems(both)).toEqual([]);
  expect(problems({ ...both, proxy_jump: stringValue("bastion") })).toEqual([]);
});
