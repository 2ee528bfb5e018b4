import { expect, test } from "vitest";
import { numberType, stringType } from "../../values/type.ts";
import {
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";
import { resolveLogin } from "../ssh/login/login-defaults.ts";
import { hasEndpointChanged } from "./endpoint.ts";
import { getRoute } from "./route.ts";

const ssh = (address: string | Value, port: number | Value = nullValue(numberType)): Value =>
  objectValue({
    address: typeof address === "string" ? stringValue(address) : address,
    port: typeof port === "number" ? numberValue(port) : port,
  });
const unknown = unknownValue(stringType);
const noAddress = nullValue(stringType);

test.each<[string, Value | undefined, Value | undefined, string | undefined, boolean]>([
  ["the same address", ssh("a"), ssh("a"), undefined, false],
  ["a different address", ssh("a"), ssh("b"), undefined, true],
  ["a different port", ssh("a"), ssh("a", 2222), undefined, true],
  ["an explicit default port", ssh("a"), ssh("a", 22), undefined, false],
  ["a new address at which the object was already read", ssh("a"), ssh("b", 2222), "b:2222", false],
  ["a new address other than the one at which the object was read", ssh("a"), ssh("c"), "b:22", true],
  ["an address that is not known yet", ssh("a"), ssh(unknown), undefined, true],
  ["a port that is not known yet", ssh("a"), ssh("a", unknownValue(numberType)), undefined, true],
  ["a block that is not known yet", ssh("a"), unknownValue(ssh("a").type), undefined, true],
  ["a change to the provider's default address", ssh("a"), ssh(noAddress), undefined, false],
  ["a change from the provider's default address", ssh(noAddress), ssh("a"), undefined, false],
  ["a missing ssh block", undefined, undefined, undefined, false],
])("determines whether the endpoint has changed for %s", (_, stored, desired, readAt, expected) => {
  expect(hasEndpointChanged(stored, desired, readAt)).toBe(expected);
});

const identify = (more: Parameters<typeof resolveLogin>[0]) => getRoute({ login: resolveLogin(more) });

test("identifies a host by its address and jump path, regardless of the user", () => {
  expect(identify({ address: "a", user: "x" })).toBe(
    identify({ address: "a", user: "y", proxyJump: "none" }),
  );
  const bastions = [{ address: "gate", user: "x" }];
  expect(identify({ address: "a", bastions })).toBe("a:22 through gate:22");
  expect(identify({ address: "a", bastions: [{ address: "gate", port: 22 }] })).toBe(
    identify({ address: "a", bastions }),
  );
  expect(identify({ address: "a", proxyJump: "other" })).not.toBe(identify({ address: "a", bastions }));
});
