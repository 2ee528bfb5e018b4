/** @module Brings a history up to date with the state's encryption while a `fallback` block is configured. */
import { type Diagnostic, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import { hasEncryptionSettings } from "../encryption/with-encryption.ts";
import { isEncrypted, withEncryption } from "./encrypted-store.ts";
import { openHistoryKeyring } from "./history-keyring.ts";
import { HistoryKeys } from "./history-keys.ts";
import { type HistoryStore, listRecordKeys, type RecordPart } from "./history-store.ts";
import { maintenanceRecordKey } from "./maintenance-store.ts";
import { type HistoryLocation, selectStore } from "./open-history.ts";
import { describeStoreError } from "./record-format.ts";
import { withTimeout } from "./run-recording.ts";

/**
 * Encrypts the history's keys with the current method, and encrypts any records from before encryption was enabled.
 * Call it after every apply, because the apply that rotates a key often has no changes to record. It never rejects.
 *
 * @returns a warning if the history still depends on the fallback
 */
export async function reencryptHistory(location: HistoryLocation): Promise<readonly Diagnostic[]> {
  if (!hasEncryptionSettings(location.project.configuration)) return [];
  let store: HistoryStore | undefined;
  try {
    const keyring = await openHistoryKeyring(location.project);
    if (keyring.methods.length === 1) return [];
    store = await selectStore(location, process.env);
    if ((await withTimeout(store.list())).length === 0) return [];
    const keys = new HistoryKeys(store, keyring);
    await withTimeout(keys.reencrypt());
    if (keyring.isEncrypting && keyring.acceptsClearText)
      await encryptRecords(store, withEncryption(store, keyring, keys));
    return [];
  } catch (error) {
    const detail = `${describeStoreError(error, store?.name ?? "The history")}\n\nThe run itself was not affected. Apply again before you remove the fallback block.`;
    return [warningDiagnostic("history-reencryption-failed", "Failed to re-encrypt the history", detail)];
  } finally {
    if (store !== undefined) await withTimeout(store.close()).catch(() => undefined);
  }
}

async function encryptRecords(store: HistoryStore, encrypting: HistoryStore): Promise<void> {
  const encryptPart = async (key: string, part: RecordPart): Promise<void> => {
    const text = await withTimeout(store.read(key, part));
    if (text !== undefined && !isEncrypted(text)) await withTimeout(encrypting.write(key, part, text));
  };
  await encryptPart(maintenanceRecordKey, "maintenance");
  for (const { key } of await withTimeout(listRecordKeys(store))) {
    // The summary is encrypted last, so it shows whether an earlier attempt has finished this record.
    if (isEncrypted((await withTimeout(store.read(key, "summary"))) ?? "")) continue;
    for (const part of ["index", "changes", "summary"] as const) await encryptPart(key, part);
  }
}
