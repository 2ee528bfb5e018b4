import { readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { checkJournals } from "../../../provider/adapters/embedded-run-check.ts";
import { pushState } from "../state/edit.ts";
import { fileBackend } from "../state/file-backend.ts";
import { discardJournal } from "../state/journal/discard-journal.ts";
import { removeLine, updateLine } from "../state/journal/journal.ts";
import { peekState } from "../state/read-without-lock.ts";
import { BackendError } from "../state/state-backend.ts";
import { aesMethod, fixedKey, target, unencrypted, useEmptyDirectory } from "./testing/settings.ts";
import {
  current,
  edit,
  interrupt,
  journal,
  open,
  read,
  readFiles,
  setOutput,
  write,
} from "./testing/state-files.ts";

useEmptyDirectory();

const migrating = aesMethod("a") + unencrypted + target("aes_gcm.a", "unencrypted.clear");
const rotating = aesMethod("a") + aesMethod("b") + target("aes_gcm.b", "aes_gcm.a");

const reencrypt = async (settings: string) => edit(await open(settings), (store) => store.reencrypt());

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
    expect(await pushState(options, readFileSync("errored.tfstate"), false)).toEqual([]);
    expect(await read(current, "other")).toBe("HUSH");
  });
});

describe("journal", () => {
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
