import { readFileSync, writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  aesMethod,
  target,
  unencrypted,
  useEmptyDirectory,
} from "../../../src/engine/encryption/testing/settings.ts";
import {
  current,
  edit,
  interrupt,
  journal,
  open,
  read,
  readFiles,
  write,
} from "../../../src/engine/encryption/testing/state-files.ts";
import { openStore } from "../../../src/engine/state/open-store.ts";

useEmptyDirectory();

const migrating = aesMethod("a") + unencrypted + target("aes_gcm.a", "unencrypted.clear");

const reencrypt = async (settings: string) => edit(await open(settings), (store) => store.reencrypt());

const flip = (bytes: Buffer, offset: number, mask: number) =>
  Buffer.from(bytes.map((byte, index) => (index === offset ? byte ^ mask : byte)));

describe("state", () => {
  test("rejects a flipped byte at every offset and a truncation to every length", {
    timeout: 120_000,
  }, async () => {
    const provider =
      'key_provider "pbkdf2" "k" {\npassphrase = "sixteen characters"\niterations = 200000\nhash_function = "sha256"\nsalt_length = 2\n}\n';
    // The unencrypted fallback is the hardest case, because a damaged file must not pass as a clear-text state.
    const settings = `${provider}method "aes_gcm" "a" { keys = key_provider.pbkdf2.k }\n${unencrypted}${target("aes_gcm.a", "unencrypted.clear")}`;
    await write(settings, "one");
    const original = readFileSync("state");
    const masks = fc.array(fc.integer({ min: 1, max: 255 }), {
      minLength: original.length,
      maxLength: original.length,
    });
    const backend = await open(settings);
    const expectRejection = async (bytes: Buffer) => {
      writeFileSync("state", bytes);
      expect((await openStore(backend)).problem?.code, bytes.toString()).toBe("state-decryption-failed");
      expect(readFiles()).toEqual({ state: bytes.toString("latin1") });
    };
    const [random] = await fc.sample(masks, { numRuns: 1 });
    for (const offset of original.keys()) {
      for (const mask of [1, random![offset]!]) await expectRejection(flip(original, offset, mask));
      if (offset > 0) await expectRejection(original.subarray(0, offset));
    }
  });
});

describe("journal", () => {
  test("recovers every complete line after a cut at any offset", async () => {
    await interrupt(current, "HUSH 1", "HUSH 2");
    const original = readFileSync(journal, "utf8");
    expect(original).not.toContain("HUSH");
    for (let length = 0; length <= original.length; length++) {
      const text = original.slice(0, length);
      writeFileSync(journal, text);
      // The first two lines hold the key and the header.
      expect(await read(current)).toBe(
        ["none", "none", "none", "HUSH 1", "HUSH 2"][text.split("\n").length - 1],
      );
    }
    writeFileSync(journal, original.slice(0, -9));
    expect(await reencrypt(current)).toBe("");
    expect([Object.keys(readFiles()), await read(current)]).toEqual([["state"], "HUSH 1"]);
  });

  test.each([current, migrating])(
    "rejects a flipped byte at every offset before the final newline (%#)",
    async (settings) => {
      await interrupt(settings, "one", "two");
      const original = readFileSync(journal);
      const backend = await open(settings);
      for (let offset = 0; offset < original.length - 1; offset++) {
        const bytes = flip(original, offset, 1 << (offset % 8));
        writeFileSync(journal, bytes);
        expect((await openStore(backend)).problem?.code, bytes.toString()).toMatch(
          /^state-(decryption-failed|journal-corrupt)$/,
        );
        expect(readFiles()).toEqual({ [journal]: bytes.toString("latin1") });
      }
    },
  );
});
