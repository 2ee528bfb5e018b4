import { describe, expect, it } from "vitest";
import { mapOf, objectOf, stringType } from "../../values/type.ts";
import {
  mapValue,
  nullValue,
  objectValue,
  stringValue,
  unknownValue,
  type Value,
} from "../../values/value.ts";
import { findCircuitLogin, missingEntryAdvice } from "./login-secrets-lookup.ts";

const entry = (password: string): Value =>
  mapValue(stringType, new Map([["password", stringValue(password)]]));
const ssh = (login: Value): Value => objectValue({ address: stringValue("10.0.0.1"), login });
const named = (name: string): Value => ssh(stringValue(name));

const logins = mapValue(
  mapOf(stringType),
  new Map([
    ["web", entry("of the circuit")],
    ["web/web1", entry("of the host")],
    ["web/web1/deploy", entry("of the step")],
    ["web//backup", entry("of the step")],
    ["app//backup", entry("of the step")],
    ["db/db1", unknownValue(mapOf(stringType))],
  ]),
);

describe("looking up the login entry of an ssh block", () => {
  it.each([
    ["web/web1/deploy", "of the step"],
    ["web/web1/other", "of the host"],
    ["web/web1", "of the host"],
    ["web/web2", "of the circuit"],
    ["web/web2/deploy", "of the circuit"],
    ["web/web2/backup", "of the step"],
    ["app/app1/backup", "of the step"],
  ])("resolves %s to the entry %s", (name, expected) => {
    expect(findCircuitLogin(logins, named(name))).toEqual(entry(expected));
  });

  it("returns undefined if the block does not refer to an entry", () => {
    expect(findCircuitLogin(logins, undefined)).toBeUndefined();
    expect(findCircuitLogin(logins, ssh(nullValue(stringType)))).toBeUndefined();
    expect(findCircuitLogin(logins, nullValue(objectOf({ login: stringType })))).toBeUndefined();
    expect(findCircuitLogin(logins, objectValue({ address: stringValue("10.0.0.1") }))).toBeUndefined();
  });

  it.each([
    ["a host", "app/app1", "app/app1 was removed from", '-circuit=app -limit=app1"'],
    [
      "a step",
      "app/app1/deploy",
      "deploy of app/app1 was removed from",
      '-circuit=app -limit=app1 -step=deploy"',
    ],
    ["a handler", "app/app1/handler.web", "app/app1 was removed from", '-step=web"'],
    [
      "a host of a circuit whose name starts with another circuit's name",
      "webs/web1",
      "webs/web1 was removed from",
      "-circuit=webs",
    ],
  ])(
    "returns no entry if the circuit has none, and explains how to destroy %s",
    (_, name, subject, flags) => {
      for (const known of [logins, undefined, nullValue(mapOf(mapOf(stringType)))]) {
        expect(findCircuitLogin(known, named(name))).toBeUndefined();
        expect(missingEntryAdvice(known, named(name))).toContain(subject);
        expect(missingEntryAdvice(known, named(name))).toContain(flags);
      }
    },
  );

  it("gives no advice if the entry exists, is not needed or is still unknown", () => {
    expect(missingEntryAdvice(logins, named("web/web7"))).toBeUndefined();
    expect(missingEntryAdvice(undefined, ssh(nullValue(stringType)))).toBeUndefined();
    expect(missingEntryAdvice(unknownValue(mapOf(mapOf(stringType))), named("a/b"))).toBeUndefined();
  });

  it("reports a problem if the secrets are known only after apply", () => {
    const problem = { unknown: true, problem: expect.stringContaining("known only after apply") };
    expect(findCircuitLogin(logins, named("db/db1"))).toEqual(problem);
    expect(findCircuitLogin(unknownValue(mapOf(mapOf(stringType))), named("web/web1"))).toEqual(problem);
  });
});
