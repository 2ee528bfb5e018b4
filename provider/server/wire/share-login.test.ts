import { expect, test } from "vitest";
import { getPath } from "../../../src/values/nested-values.ts";
import { at } from "../../../src/values/path.ts";
import { stringType } from "../../../src/values/type.ts";
import { objectValue, stringValue, unknownValue, type Value } from "../../../src/values/value.ts";
import { shareLogin } from "./share-login.ts";

function decodeLogin(address: string, user: Value): Value {
  const ssh = objectValue(new Map(Object.entries({ address: stringValue(address), user })));
  return getPath(shareLogin(objectValue(new Map([["ssh", ssh]]))), at("ssh"))!;
}

test("shares equal logins of a host, even if messages for other hosts come in between", () => {
  const first = decodeLogin("a", stringValue("deploy"));
  decodeLogin("b", stringValue("deploy"));
  expect(decodeLogin("a", stringValue("deploy"))).toBe(first);
});

test("keeps a login that differs from the earlier one at the same address", () => {
  decodeLogin("c", stringValue("deploy"));
  expect(getPath(decodeLogin("c", stringValue("root")), at("user"))!.data).toBe("root");
});

test("does not share logins with unknown settings", () => {
  expect(decodeLogin("d", unknownValue(stringType))).not.toBe(decodeLogin("d", unknownValue(stringType)));
});
