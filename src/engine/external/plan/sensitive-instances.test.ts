import { describe, expect, test } from "vitest";
import { fromPlain } from "../../../values/plain-data.ts";
import { listOf, objectOf, stringType } from "../../../values/type.ts";
import { nullValue, Unknown } from "../../../values/value.ts";
import { createSecretObjects } from "./sensitive-instances.ts";

const login = objectOf({ address: stringType });
const type = objectOf({
  path: stringType,
  revision: stringType,
  names: listOf(stringType),
  ssh: login,
});
const object = (path: string, more: { revision?: string | Unknown; address?: string | Unknown } = {}) =>
  fromPlain(
    {
      path,
      revision: more.revision ?? "1",
      names: ["a"],
      ssh: { address: more.address ?? "h1" },
    },
    type,
  );
const none = nullValue(type);

describe("secret objects", () => {
  test("identifies an existing object by its type and prior value, regardless of the planned value", () => {
    const secrets = createSecretObjects();
    secrets.add("t", object("/a"), object("/a", { revision: "2" }));
    expect(secrets.has("t", object("/a"), none)).toBe(true);
    expect(secrets.has("t", object("/a"), object("/a", { revision: "3" }))).toBe(true);
    expect(secrets.has("t", object("/b"), none)).toBe(false);
    expect(secrets.has("u", object("/a"), none)).toBe(false);
    expect(secrets.has("t", none, object("/a"))).toBe(false);
  });

  test("identifies a new object by the attributes that were known during planning", () => {
    const secrets = createSecretObjects();
    secrets.add("t", none, object("/a", { revision: new Unknown() }));
    expect(secrets.has("t", none, object("/a", { revision: "7" }))).toBe(true);
    expect(secrets.has("t", none, object("/b", { revision: "7" }))).toBe(false);
    expect(secrets.has("t", none, object("/a", { address: "h2" }))).toBe(false);
  });

  test("matches an object on any host if its host was unknown during planning", () => {
    const secrets = createSecretObjects();
    secrets.add("t", none, object("/a", { address: new Unknown() }));
    expect(secrets.has("t", none, object("/a", { address: "h2" }))).toBe(true);
    expect(secrets.has("t", none, object("/b", { address: "h2" }))).toBe(false);
  });
});
