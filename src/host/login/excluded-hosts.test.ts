import { expect, test } from "vitest";
import { listOf, stringType } from "../../values/type.ts";
import {
  nullValue,
  numberValue,
  objectValue,
  stringValue,
  tupleValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";
import { readExcludedHosts } from "./excluded-hosts.ts";

const object = (fields: Record<string, Value>) => objectValue(new Map(Object.entries(fields)));
const login = (address: string, port = 22) =>
  object({ address: stringValue(address), port: numberValue(port) });

const web = object({
  web1: stringValue("192.0.2.1"),
  guest1: stringValue("192.0.2.9"),
  guest2: stringValue("192.0.2.9"),
});
const complete = object({ web, "*": object({}) });

const read = (entries: string[], hosts = complete) =>
  readExcludedHosts(
    object({ exclude_hosts: tupleValue(entries.map((one) => stringValue(one))), circuit_hosts: hosts }),
  );

test.each(["web1", "192.0.2.1", "192.0.2.1:22"])("%s excludes only that host", (entry) => {
  const excluded = read([entry]);
  expect(excluded.hasLogin(login("192.0.2.1"))).toBe(true);
  expect(excluded.hasLogin(login("192.0.2.9"))).toBe(false);
  expect(excluded.hasName("guest1")).toBe(false);
});

test("distinguishes the hosts at one address by their port", () => {
  const excluded = read(["192.0.2.9:2201"]);
  expect([2201, 2202].map((port) => excluded.hasLogin(login("192.0.2.9", port)))).toEqual([true, false]);
});

test.each([
  [["web1", "192.0.2.9"], complete, []],
  [["guest1", "guest2"], complete, []],
  [["guest1"], complete, ["excluded-host-ambiguous"]],
  [["wbe1"], complete, ["excluded-host-unknown"]],
  [["192.0.2.7:22"], complete, ["excluded-host-unknown"]],
  [["192.0.2.9:2201"], complete, ["excluded-host-unverified"]],
  [["wbe1"], object({ web }), ["excluded-host-unverified"]],
  [["db1"], object({ web, db: nullValue(web.type), "*": object({}) }), ["excluded-host-unverified"]],
])("checks the entries %j", (entries, hosts, codes) => {
  expect(read(entries, hosts).diagnostics.map(({ code }) => code)).toEqual(codes);
});

test("refuses a list that is only known after apply", () => {
  const { diagnostics } = readExcludedHosts(object({ exclude_hosts: unknownValue(listOf(stringType)) }));
  expect(diagnostics).toMatchObject([{ severity: "error", summary: "Invalid value for exclude_hosts" }]);
});
