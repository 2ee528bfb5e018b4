import { createHook } from "node:async_hooks";
import { scryptSync } from "node:crypto";
import { expect, onTestFinished, test } from "vitest";
import { createSlowHasher } from "./secret-hash.ts";

test("verifies a hash that another hasher created", async () => {
  const stored = await createSlowHasher().of("secret");
  const later = createSlowHasher();
  expect(await later.matches(stored, "secret")).toBe(true);
  expect(await later.matches(stored, "Secret")).toBe(false);
});

test("uses scrypt (RFC 7914) with a different salt in each run", async () => {
  const [one, other] = [await createSlowHasher().of("secret"), await createSlowHasher().of("secret")];
  expect(one).not.toBe(other);
  const [, salt, hash] = one.split(":");
  const expected = scryptSync("secret", Buffer.from(salt!, "base64"), 32, { N: 16384, r: 8, p: 1 });
  expect(hash).toBe(expected.toString("base64"));
});

test.each(["", "scrypt", "scrypt::", "scrypt:AAAA:AAAA", "sha256:AAAA:AAAA"])(
  "matches nothing against the malformed hash %j",
  async (stored) => {
    expect(await createSlowHasher().matches(stored, "")).toBe(false);
  },
);

test("computes the hash only once for a secret that many hosts share", async () => {
  const hashes = createSlowHasher();
  let derivations = 0;
  // Node.js creates an asynchronous resource of this type for each call of `scrypt`.
  const hook = createHook({
    init(_, type) {
      if (type === "SCRYPTREQUEST") derivations++;
    },
  }).enable();
  onTestFinished(() => void hook.disable());
  const stored = await hashes.of("shared");
  for (let i = 0; i < 1000; i++) expect(await hashes.matches(stored, "shared")).toBe(true);
  expect(derivations).toBe(1);
});
