/**
 * @module Wraps a backend so that it stores the state, its backup and its journal encrypted. Hashes are computed from
 * the clear text, so a journal or a saved plan stays valid if another program only encrypts the state again.
 */
import { constants } from "node:buffer";
import { encodeToBuffer, type LazyTextChunk, type Utf8Chunks } from "../state/encode-text.ts";
import { requireStorableSize, type StateBackend } from "../state/state-backend.ts";
import { isBlank, readVersionFields } from "../state/state-content.ts";
import { createEncryptedJournal } from "./encrypted-journal.ts";
import { decryptionError } from "./encryption-error.ts";
import type { EncryptionKey } from "./encryption-method.ts";
import { type Envelope, parseEnvelope } from "./envelope.ts";
import { encryptEnvelope, type Keyring } from "./keyring.ts";

interface DecryptedState {
  readonly content: Buffer | undefined;
  /** Whether the state was not stored with the current method. */
  readonly needsReencryption: boolean;
}

/** An envelope is one string, in which Base64 and the key metadata leave this fraction for the state. */
const clearFraction = 0.74;

/** A backend must be locked and read before it is written, because the key for writing is fetched at that point. */
export function createEncryptedBackend(backend: StateBackend, keyring: Keyring): StateBackend {
  let isLocked = false;
  let key: EncryptionKey | undefined;
  /** The hash of the stored text and of its clear text, as of the last write. */
  let written: { readonly stored: string; readonly clear: string } | undefined;
  const storedHashes = new WeakMap<Utf8Chunks, string>();

  const maxBytes = Math.floor(Math.min(backend.maxBytes, constants.MAX_STRING_LENGTH) * clearFraction);

  function requireKey(): EncryptionKey | undefined {
    if (keyring.isEncrypting && key === undefined) throw new Error("The state was not read before the write");
    return key;
  }

  function encode(parts: Iterable<LazyTextChunk>): Utf8Chunks {
    const current = requireKey();
    if (current === undefined) return backend.encode(parts);
    const clear = encodeToBuffer(parts);
    requireStorableSize(describeEncrypted(backend.name), clear.length, maxBytes);
    const stored = backend.encode([encryptEnvelope(current, clear, readVersionFields(clear))]);
    const content = { ...stored, hash: backend.computeHash(clear) };
    storedHashes.set(content, stored.hash);
    return content;
  }

  const readClearText = async () => decryptState((await backend.read()).content, backend.name, keyring);

  return {
    ...backend,
    maxBytes,
    journal: createEncryptedJournal(backend.journal, keyring, requireKey),
    async lock(terms) {
      const result = await backend.lock(terms);
      isLocked = result.lock !== undefined;
      return result;
    },
    async read() {
      const stored = await backend.read();
      if (stored.problem !== undefined) return stored;
      const state = await decryptState(stored.content, backend.name, keyring);
      // If the key is unavailable, the run must fail now, before it changes a host.
      if (isLocked) key = await keyring.getKey();
      return { ...stored, ...state };
    },
    // The user has chosen this file, so it may be in clear text, like the output of `state pull`.
    decrypt: async (content, name) =>
      readEnvelope(content, name) === "clear"
        ? content
        : (await decryptState(content, name, keyring)).content!,
    encode,
    async readCurrentHash() {
      if (written !== undefined && written.stored === (await backend.readCurrentHash())) return written.clear;
      return backend.computeHash((await readClearText()).content);
    },
    async backUp() {
      if (backend.isRemote) return backend.backUp();
      const { content, needsReencryption } = await readClearText();
      if (!needsReencryption) return backend.backUp();
      // A plain copy would keep the state in clear text, or under the key that is being retired.
      key = await keyring.getKey();
      return backend.backUp(encode([String(content)]));
    },
    async write(content) {
      const stored = storedHashes.get(content) ?? content.hash;
      await backend.write({ ...content, hash: stored });
      written = { stored, clear: content.hash };
    },
  };
}

/** @throws EncryptionError */
async function decryptState(
  stored: Buffer | undefined,
  name: string,
  keyring: Keyring,
): Promise<DecryptedState> {
  if (stored === undefined || isBlank(stored)) return { content: stored, needsReencryption: false };
  const envelope = readEnvelope(stored, name);
  if (envelope === "clear") {
    keyring.checkClearText(name);
    return { content: stored, needsReencryption: keyring.isEncrypting };
  }
  const { data, isFallback } = await keyring.decrypt(envelope, name);
  const { serial, lineage } = readVersionFields(data);
  if (
    envelope === "damaged" ||
    serial === undefined ||
    serial !== envelope.serial ||
    lineage !== envelope.lineage
  )
    throw decryptionError(
      `The serial or lineage of ${name} does not match its encrypted content, so it has been modified or is not a state. Nothing was changed. Restore it from a backup.`,
    );
  return { content: data, needsReencryption: isFallback };
}

const describeEncrypted = (name: string): string => `${name} with encryption`;

/** @throws BackendError if the state is too large to be an envelope or to become one */
function readEnvelope(content: Buffer, name: string): Envelope | "clear" | "damaged" {
  requireStorableSize(describeEncrypted(name), content.length, constants.MAX_STRING_LENGTH);
  return parseEnvelope(String(content));
}
