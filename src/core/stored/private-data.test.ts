import { expect, test } from "vitest";
import { stringValue } from "../../values/value.ts";
import { providerSchema } from "../index.ts";
import { decodePrivate, privateToJson } from "./private-data.ts";

const schema = providerSchema.resources.get("conn3x_file")!;
const decode = (json: object) => decodePrivate(schema, Buffer.from(JSON.stringify(json)));

test.each([
  [{ missing: true }, "missing"],
  [{ hidden: { mode: "0600" } }, new Map([["mode", stringValue("0600")]])],
])("reads and writes the hidden drift %j", (stored, hiddenDrift) => {
  const data = decode(stored);
  expect(data.hiddenDrift).toEqual(hiddenDrift);
  expect(privateToJson(schema, data)).toEqual(stored);
});

test("reads a held object as missing if it had drifted before it was deleted", () => {
  expect(decode({ hidden: { mode: "0600" }, missing: true }).hiddenDrift).toBe("missing");
});
