/** @module Finds age identities (private keys) in the same places as sops. See "Encrypting using age" in its README. */

import { homedir } from "node:os";
import { join } from "node:path";
import { decodeLoginFile } from "../../diagnostics/decode-text.ts";
import { systemErrorText } from "../../diagnostics/system-error.ts";
import { readLoginFileSync } from "../../platform/files/read-regular.ts";

export interface AgeIdentity {
  readonly key: string;
  /** The environment variable or file that contains the key. */
  readonly source: string;
}

export interface AgeIdentities {
  readonly identities: readonly AgeIdentity[];
  /** Sentences about sources that could not be used. Like sops, Conn3x still tries the other sources. */
  readonly problems: readonly string[];
  /** Whether there is a plug-in identity, an encrypted key file or a key command, which only sops itself supports. */
  readonly hasUnsupported: boolean;
}

/** Returns the path of the key file that sops reads by default. */
export function getDefaultKeyFile(): string {
  const fallback = process.platform === "darwin" ? "Library/Application Support" : ".config";
  return join(process.env.XDG_CONFIG_HOME || join(homedir(), fallback), "sops/age/keys.txt");
}

/** The text of each key file. A pipe, as in `SOPS_AGE_KEY_FILE=<(command)`, can be read only once. */
const keyFiles = new Map<string, string>();

function readKeyFile(path: string): string {
  const text = decodeLoginFile(readLoginFileSync(path, { pipes: true })) || (keyFiles.get(path) ?? "");
  keyFiles.set(path, text);
  return text;
}

/** Returns the identities from `SOPS_AGE_KEY`, `SOPS_AGE_KEY_FILE` and the default key file together. */
export function findAgeIdentities(): AgeIdentities {
  const { SOPS_AGE_KEY: keys, SOPS_AGE_KEY_FILE: keyFile, SOPS_AGE_KEY_CMD: keyCommand } = process.env;
  const texts = new Map(keys ? [["SOPS_AGE_KEY", keys]] : []);
  const problems: string[] = [];
  for (const path of new Set([keyFile || getDefaultKeyFile(), getDefaultKeyFile()])) {
    try {
      texts.set(path, readKeyFile(path));
    } catch (error) {
      // The value is not quoted, because a common mistake is to put the key itself in this variable.
      if (path === keyFile)
        problems.push(`The file in SOPS_AGE_KEY_FILE could not be read: ${systemErrorText(error)}.`);
      else if ((error as NodeJS.ErrnoException).code !== "ENOENT")
        problems.push(`${path} could not be read: ${systemErrorText(error)}.`);
    }
  }
  const identities: AgeIdentity[] = [];
  let hasUnsupported = Boolean(keyCommand);
  for (const [source, text] of texts) {
    const words = text.replace(/^\s*#.*/gm, "").match(/\S+/g) ?? [];
    const supported = words.filter((word) => /^AGE-SECRET-KEY-(PQ-)?1/.test(word));
    identities.push(...supported.map((key) => ({ key, source })));
    if (supported.length === words.length) continue;
    hasUnsupported = true;
    problems.push(`${source} contains something other than keys that start with AGE-SECRET-KEY-.`);
  }
  return { identities, problems, hasUnsupported };
}
