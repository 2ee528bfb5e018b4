import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { checkJournals } from "../../../provider/embedded-run-guard.ts";
import { editState, pushState } from "../state/edit.ts";
import { fileBackend } from "../state/file-backend.ts";
import { discardJournal } from "../state/journal/discard-journal.ts";
import { removeLine, updateLine } from "../state/journal/journal.ts";
import { openStore } from "../state/open-store.ts";
import { peekState } from "../state/read-without-lock.ts";
import { BackendError, type StateBackend } from "../state/state-backend.ts";
import type { StateStore } from "../state/store.ts";
import {
  aesMethod,
  encryptWith,
  fixedKey,
  target,
  unencrypted,
  useEmptyDirectory,
} from "./testing/settings.ts";

useEmptyDirectory();

const journal = ".state.journal";
const current = aesMethod("a") + target("aes_gcm.a");
const migrating = aesMethod("a") + unencrypted + target("aes_gcm.a", "unencrypted.clear");
const rotating = aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a");

const open = async (settings: string, backend = fileBackend("state")) =>
  (await encryptWith(settings))(backend);
const readFiles = () =>
  Object.fromEntries(readdirSync(".").map((name) => [name, readFileSync(name, "latin1")]));
const setOutput = (store: StateStore, text: string) =>
  store.setOutputs(new Map([["o", { value: JSON.stringify(text), type: '"string"', sensitive: false }]]));

async function edit(backend: StateBackend, change: (store: StateStore) => void) {
  const found = await editState({ path: backend, operation: "test", lockTimeout: 0 }, (store) => {
    change(store);
    return [];
  });
  return found.map(({ code, detail }) => `${code}: ${detail}`).join();
}

const write = async (settings: string, text: string) =>
  edit(await open(settings), (store) => setOutput(store, text));
const reencrypt = async (settings: string) => edit(await open(settings), (store) => store.reencrypt());

/** Returns the stored output, or the code of the error. */
async function read(settings: string, path = "state"): Promise<string> {
  const { file, problem } = await peekState(await open(settings, fileBackend(path)));
  return problem?.code ?? JSON.parse(file!.outputs.get("o")?.value ?? '"none"');
}

/** Leaves a journal with one entry for each string, as a killed run does. */
async function interrupt(settings: string, ...texts: readonly string[]): Promise<void> {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  const backend = await open(settings);
  const { lock } = await backend.lock({ operation: "test", timeout: 0 });
  const { store } = await openStore(backend);
  for (const text of texts) setOutput(store!, text);
  await backend.journal.close();
  await lock!.release();
  vi.useRealTimers();
}

const flip = (bytes: Buffer, offset: number, mask: number) =>
  Buffer.from(bytes.map((byte, index) => (index === offset ? byte ^ mask : byte)));

describe("state", () => {
  test("leaves no clear-text copy after a migration without changes", async () => {
    await write("", "HUSH 1");
    await write("", "HUSH 2");
    expect(await reencrypt(migrating)).toBe("");
    expect(JSON.stringify(readFiles())).not.toContain("HUSH");
    expect([await read(current), await read(current, "state.backup")]).toEqual(["HUSH 2", "HUSH 2"]);
  });

  test("moves the state and its backup to the new key, and then stops rewriting them", async () => {
    await write(current, "one");
    await reencrypt(rotating);
    const rotated = aesMethod("b") + target("aes_gcm.b");
    expect([await read(rotated), await read(rotated, "state.backup")]).toEqual(["one", "one"]);
    expect(await read(current)).toBe("state-decryption-failed");
    const before = readFiles();
    await reencrypt(rotating);
    expect(readFiles()).toEqual(before);
  });

  test.each([
    [
      "a wrong key",
      current,
      `method "aes_gcm" "a" { keys = ${fixedKey("x")} }\n${target("aes_gcm.a")}`,
      "state-decryption-failed",
    ],
    [
      "a wrong aad",
      current,
      `method "aes_gcm" "a" {\nkeys = ${fixedKey("a")}\naad = [1]\n}\n${target("aes_gcm.a")}`,
      "state-decryption-failed",
    ],
    ["missing settings", current, "", "state-encrypted"],
    [
      "only the unencrypted method",
      current,
      unencrypted + target("unencrypted.clear"),
      "state-decryption-failed",
    ],
    ["a clear-text state", "", current, "unencrypted-data-refused"],
  ])("changes nothing with %s", async (_, stored, used, code) => {
    await write(stored, "one");
    const before = readFiles();
    expect(await write(used, "two")).toMatch(new RegExp(`^${code}:`));
    expect(readFiles()).toEqual(before);
  });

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
    const [random] = fc.sample(masks, 1);
    for (const offset of original.keys()) {
      for (const mask of [1, random![offset]!]) await expectRejection(flip(original, offset, mask));
      if (offset > 0) await expectRejection(original.subarray(0, offset));
    }
  });

  test.each([
    { iterations: 2 ** 31 - 1, key_length: 32 },
    { iterations: 1e300, key_length: 32 },
    { iterations: 5_000_000, key_length: 1024 },
    { iterations: 1, key_length: 2 ** 31 },
  ])("does not derive a key for the forged metadata %j", async (forged) => {
    const metadata = btoa(JSON.stringify({ salt: "AAAA", hash_function: "sha512", ...forged }));
    const meta = { "key_provider.pbkdf2.k": metadata };
    writeFileSync("state", JSON.stringify({ meta, encrypted_data: "AAAA", encryption_version: "v0" }));
    const settings = `key_provider "pbkdf2" "k" { passphrase = "sixteen characters" }\nmethod "aes_gcm" "a" { keys = key_provider.pbkdf2.k }\n${target("aes_gcm.a")}`;
    expect((await peekState(await open(settings))).problem?.detail).toMatch(
      /the limit is 10000000|metadata is damaged/,
    );
  });

  test("detects that another program has written the state during a run", async () => {
    await write(current, "other");
    const other = readFileSync("state");
    await write(current, "one");
    const problem = await edit(await open(current), (store) => {
      writeFileSync("state", other);
      setOutput(store, "two");
    });
    expect(problem).toMatch(/another program modified/i);
  });

  test("encrypts errored.tfstate, and state push accepts that file", async () => {
    const refuse = () =>
      Promise.reject(new BackendError("state-write-failed", "Failed", "The server is down."));
    const failing = await open(current, { ...fileBackend("state"), write: refuse });
    expect(await edit(failing, (store) => setOutput(store, "HUSH"))).toContain("errored.tfstate");
    expect(JSON.stringify(readFiles())).not.toContain("HUSH");
    const options = { path: await open(current, fileBackend("other")), operation: "push", lockTimeout: 0 };
    expect(await pushState(options, readFileSync("errored.tfstate", "utf8"), false)).toEqual([]);
    expect(await read(current, "other")).toBe("HUSH");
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

  test.each<[string, (lines: string[]) => string[]]>([
    ["a removed line", (lines) => lines.toSpliced(2, 1)],
    ["a repeated line", (lines) => lines.toSpliced(4, 0, lines[2]!)],
    ["an added clear-text line", (lines) => lines.toSpliced(4, 0, '{"outputs":{}}')],
  ])("rejects %s", async (_, change) => {
    await interrupt(migrating, "one", "two");
    writeFileSync(journal, change(readFileSync(journal, "utf8").split("\n")).join("\n"));
    expect(await read(migrating)).toBe("state-journal-corrupt");
    expect(await discardJournal(await open(migrating), 0, false)).toEqual({
      discarded: journal,
      diagnostics: [],
    });
  });

  test.each([
    ["enabling encryption", "", migrating, current],
    ["rotating the key", current, rotating, aesMethod("b") + target("aes_gcm.b")],
    [
      "disabling encryption",
      current,
      aesMethod("a") + unencrypted + target("unencrypted.clear", "aes_gcm.a"),
      "",
    ],
  ])("recovers the journal of a run from before %s", async (_, before, during, after) => {
    await write(before, "one");
    await interrupt(before, "two");
    expect(await reencrypt(during)).toBe("");
    expect([await read(after), await read(after, "state.backup")]).toEqual(["two", "one"]);
  });

  test("stops a plain OpenTofu run, although the provider has no key", async () => {
    const backend = await open(current, fileBackend("terraform.tfstate"));
    const { lock } = await backend.lock({ operation: "test", timeout: 0 });
    await backend.read();
    const findCodes = async (line: string) => {
      await backend.journal.replace([line]);
      return (await checkJournals({})).map(({ code }) => code);
    };
    expect(await findCodes(updateLine("conn3x_file.a", "web1"))).toEqual(["state-journal-unfinished"]);
    expect(await findCodes(removeLine("conn3x_file.a", "web1"))).toEqual(["state-journal-unsaved"]);
    await lock!.release();
  });

  test("reports missing settings for the journal of a first run, and refuses a clear-text journal", async () => {
    await interrupt(current, "one");
    expect(await read("")).toBe("state-encrypted");
    writeFileSync(journal, "");
    await interrupt("", "forged");
    expect(await read(current)).toBe("unencrypted-data-refused");
  });
});
