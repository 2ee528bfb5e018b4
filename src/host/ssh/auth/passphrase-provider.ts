/**
 * @module Prompts for the passphrases of private keys. The user enters each passphrase only once, even if many hosts
 * use the key.
 */

import { expandHome } from "../../../platform/files/expand-home.ts";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { readText } from "../read-local-file.ts";
import { canAgentProvideKey } from "./agent-keys.ts";
import { isMissingPassphraseError, parseKeyText } from "./private-key.ts";

/** Prompts the user for a secret without echoing the input. Resolves to undefined if no input is available. */
export type SecretPrompt = (question: string) => Promise<string | undefined>;

/**
 * Obtains the passphrase for the encrypted SSH key that a host needs. Resolves to undefined if no passphrase is needed
 * or the user did not enter one.
 */
export type PassphraseProvider = (login: EffectiveLoginSettings) => Promise<string | undefined>;

/** The number of times that the user is prompted for a passphrase, as in OpenSSH. */
const maxAttempts = 3;

/**
 * Creates a provider that prompts for passphrases and caches them by key file.
 * @param promptSecret undefined in a non-interactive run, in which case the provider always returns undefined
 */
export function createPassphraseProvider(promptSecret: SecretPrompt | undefined): PassphraseProvider {
  if (promptSecret === undefined) return async () => undefined;
  const passphrasesByPath = new Map<string, Promise<string | undefined>>();
  let previousPrompt: Promise<unknown> = Promise.resolve();
  return async (login) => {
    const locked = await findLockedKey(login);
    if (locked === undefined) return undefined;
    return passphrasesByPath.getOrInsertComputed(locked.path, () => {
      // Prompts share the terminal, so they are shown one at a time.
      const passphrase = previousPrompt.then(() => promptForPassphrase(locked, promptSecret));
      previousPrompt = passphrase.catch(() => {});
      return passphrase;
    });
  };
}

interface KeyFile {
  readonly path: string;
  readonly text: string;
}

async function promptForPassphrase(
  { path, text }: KeyFile,
  promptSecret: SecretPrompt,
): Promise<string | undefined> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const passphrase = await promptSecret(
      `${attempt === 1 ? "" : "Incorrect passphrase. "}Enter passphrase for ${path}: `,
    );
    if (passphrase === undefined || passphrase === "") return undefined;
    if (!(parseKeyText(text, passphrase) instanceof Error)) return passphrase;
  }
  return undefined;
}

/**
 * Returns the encrypted key file that must be unlocked to connect to a host. Returns undefined if another credential,
 * such as an SSH agent key, can be tried instead.
 */
async function findLockedKey(login: EffectiveLoginSettings): Promise<KeyFile | undefined> {
  if (login.passphrase !== undefined || login.privateKey !== undefined) return undefined;
  const { privateKeyFile, identityFiles } = login;
  const paths = privateKeyFile === undefined ? identityFiles : [privateKeyFile];
  const texts = await Promise.all(
    paths.map(async (path) => ({ path, text: await readText(expandHome(path)).catch(() => "") })),
  );
  const files = texts.filter(({ text }) => text !== "");
  const locked = files.find(({ text }) => isLocked(text));
  if (locked === undefined) return undefined;
  const usable = files.some(({ text }) => !(parseKeyText(text) instanceof Error));
  if (privateKeyFile === undefined && (usable || login.password !== undefined)) return undefined;
  return (await canAgentProvideKey(login)) ? undefined : locked;
}

const isLocked = (text: string): boolean => {
  const key = parseKeyText(text);
  return key instanceof Error && isMissingPassphraseError(key);
};
