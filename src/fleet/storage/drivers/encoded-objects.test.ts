import { expect, test, vi } from "vitest";
import { aesMethod, target, useEmptyDirectory } from "../../../engine/encryption/testing/settings.ts";
import { openKeyring } from "../../../engine/encryption/with-encryption.ts";
import { createEncodedObjects } from "./encoded-objects.ts";
import type { VersionedStore } from "./shard-driver.ts";

useEmptyDirectory();

/** Returns encrypted objects of a workspace. An attacker can read and write `stored`. */
async function openObjects(stored: Map<string, Buffer>, workspace: string) {
  vi.stubEnv("TF_ENCRYPTION", aesMethod("a") + target("aes_gcm.a"));
  const configuration = { directory: ".", variables: new Map(), locals: new Map() };
  const objects: VersionedStore<Buffer> = {
    read: async (key) => (stored.has(key) ? { content: stored.get(key)!, version: "1" } : undefined),
    write: async (key, content) => String(stored.set(key, content).size),
    list: async () => [...stored.keys()],
    remove: async () => {},
  };
  const keyring = await openKeyring({ configuration, variables: [] }, "state");
  return createEncodedObjects({ objects, name: "the test" }, workspace, keyring);
}

test("never encrypts data that is short enough to be accepted as the key of a journal", async () => {
  const nonceAndTagBytes = 28;
  for (const workspace of ["a", "dev", "prod", "shared", "default"]) {
    const stored = new Map<string, Buffer>();
    await (await openObjects(stored, workspace)).write("+salt", "");
    const object = stored.get("+salt")!;
    expect(object.length - object.indexOf("\n") - 1 - nonceAndTagBytes, workspace).toBeGreaterThan(32);
  }
});

test.each([
  { title: "another key", workspace: "prod", key: "runs/2/plan" },
  { title: "another workspace", workspace: "dev", key: "runs/1/plan" },
])("refuses an encrypted object that was copied to $title", async ({ workspace, key }) => {
  const stored = new Map<string, Buffer>();
  const original = await openObjects(stored, "prod");
  await original.write("runs/1/plan", "approved");
  expect(await original.read("runs/1/plan")).toMatchObject({ content: "approved" });
  stored.set(key, stored.get("runs/1/plan")!);
  await expect((await openObjects(stored, workspace)).read(key)).rejects.toThrow("belongs to another object");
});
