/** @module Determines whether the state is encrypted, without evaluating any key. */
import type { Configuration } from "../../compiler/index.ts";
import { EncryptionError } from "./encryption-error.ts";
import { listMethods, readEncryptionSettings } from "./encryption-settings.ts";

/**
 * Checks whether the `encryption` blocks and `TF_ENCRYPTION` prevent a state from being written in clear text. That is
 * also true of incomplete settings, such as `state { enforced = true }` alone, because no engine runs with them.
 */
export function encryptsState({ encryption = [] }: Pick<Configuration, "encryption">): boolean {
  try {
    const settings = readEncryptionSettings(encryption, process.env.TF_ENCRYPTION);
    return settings.state !== undefined && listMethods(settings, settings.state)[0]!.type !== "unencrypted";
  } catch (error) {
    if (error instanceof EncryptionError) return true;
    throw error;
  }
}
