/**
 * @module Encrypts each line of a journal separately, so that a crash can damage only the last one.
 *
 * A writer first adds a line with a random key, which is encrypted like a state. Each following line has the form
 * `{"put":true,"encrypted":"BASE64"}`. The type of the entry stays readable, because the provider has no key and must still detect unsaved
 * changes. The type and the position are authenticated, so the lines of a section cannot be reordered or removed from
 * its middle. Sections are not bound to each other or to a workspace.
 */
import { randomBytes } from "node:crypto";
import type { JournalStorage } from "../state/journal/journal-storage.ts";
import { BackendError } from "../state/state-backend.ts";
import { type AesKey, decryptAesGcm, encryptAesGcm } from "./aes-gcm.ts";
import type { EncryptionKey } from "./encryption-method.ts";
import { decodeBase64, parseEnvelope } from "./envelope.ts";
import { encryptEnvelope, type Keyring } from "./keyring.ts";

/** The lines that share one random key. */
interface Section {
  readonly key: Buffer;
  length: number;
}

const getLineKey = ({ key, length }: Section, type: string): AesKey => ({
  key,
  aad: Buffer.from(`${length} ${type}`),
});

const linePattern = /^\{"(\w+)":true,"encrypted":"([^"]*)"\}$/;

/** @param getKey returns the key for new data, or undefined if new data is stored in clear text */
export function createEncryptedJournal(
  storage: JournalStorage,
  keyring: Keyring,
  getKey: () => EncryptionKey | undefined,
): JournalStorage {
  const createAppender = () => createWriter(getKey, (line) => storage.append(line));
  let append = createAppender();
  return {
    get name() {
      return storage.name;
    },
    isRemote: storage.isRemote,
    listWarnings: () => storage.listWarnings?.() ?? [],
    async read() {
      const lines = await storage.read();
      return lines && decryptLines(lines, storage.name, keyring);
    },
    append: (line) => append(line),
    flush: () => storage.flush(),
    replace(lines) {
      append = createAppender();
      const encrypted: string[] = [];
      lines.forEach(createWriter(getKey, (line) => encrypted.push(line)));
      return storage.replace(encrypted);
    },
    close: () => storage.close(),
  };
}

/** Returns a function that encrypts the lines of one section. If `add` throws, the section stays consistent. */
function createWriter(getKey: () => EncryptionKey | undefined, add: (line: string) => void) {
  let section: Section | undefined;
  return (line: string): void => {
    const key = getKey();
    if (key === undefined) {
      add(line);
      return;
    }
    if (section === undefined) {
      const random = randomBytes(32);
      add(encryptEnvelope(key, random));
      section = { key: random, length: 0 };
    }
    const type = /^\{"(\w+)":/.exec(line)?.[1] ?? "entry";
    const data = encryptAesGcm(getLineKey(section, type), Buffer.from(line));
    add(`{"${type}":true,"encrypted":"${data.toString("base64")}"}`);
    section.length++;
  };
}

/** @throws EncryptionError */
async function decryptLines(lines: readonly string[], name: string, keyring: Keyring): Promise<string[]> {
  const result: string[] = [];
  let section: Section | undefined;
  for (const [index, line] of lines.entries()) {
    const [, type, encoded] = linePattern.exec(line) ?? [];
    if (type !== undefined) {
      const data = decodeBase64(encoded);
      const clear = section && data && decryptAesGcm(getLineKey(section, type), data);
      if (section === undefined || clear === undefined) throw damagedLineError(name, index + 1);
      result.push(clear.toString("utf8"));
      section.length++;
      continue;
    }
    const envelope = parseEnvelope(line);
    if (envelope === "damaged" || (envelope === "clear" && section !== undefined && keyring.isEncrypting))
      throw damagedLineError(name, index + 1);
    if (envelope === "clear") {
      keyring.checkClearText(name);
      result.push(line);
    } else section = { key: (await keyring.decrypt(envelope, name)).data, length: 0 };
  }
  return result;
}

const damagedLineError = (name: string, number: number) =>
  new BackendError(
    "state-journal-corrupt",
    "State journal is corrupt",
    `${name} records the changes of an interrupted run, but line ${number} is damaged. Nothing was changed. To continue without the journal, run "conn3x state discard-journal". Then review the next plan, because the commands of the interrupted run may run again.`,
  );
