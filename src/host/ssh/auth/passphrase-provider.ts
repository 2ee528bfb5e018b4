/**
 * @module Passphrases that a person is asked for, each once, however many hosts share the key.
 */
import type { EffectiveLogin } from "../config/effective-login.ts";
import { expandHome } from "../login/resolve-login.ts";
import { readText } from "../read-text.ts";
import { canAgentProvideKey } from "./agent-keys.ts";
import { isMissingPassphraseError, parseKeyText } from "./private-key.ts";

/** Asks a person something that is not shown; undefined when there is no answer. */
export type SecretPrompt = (question: string) => Promise<string | undefined>;

/** Gives the passphrase that a login needs and does not have; undefined when it needs none, or nobody knows it. */
export type PassphraseProvider = (login: EffectiveLogin) => Promise<string | undefined>;

/** How often a passphrase is asked for: as often as `ssh` does it. */
const maxAttempts = 3;

/** @param ask undefined when there is nobody to be asked */
export function createPassphraseProvider(ask: SecretPrompt | undefined): PassphraseProvider {
  if (ask === undefined) return async () => undefined;
  const passphrasesByPath = new Map<string, Promise<string | undefined>>();
  let previousPrompt: Promise<unknown> = Promise.resolve();
  return async (login) => {
    const locked = await findLockedKey(login);
    if (locked === undefined) return undefined;
    const cached = passphrasesByPath.get(locked.path);
    if (cached !== undefined) return cached;
    // One question after another.
    const passphrase = previousPrompt.then(() => promptForPassphrase(locked, ask));
    previousPrompt = passphrase.catch(() => {});
    passphrasesByPath.set(locked.path, passphrase);
    return passphrase;
  };
}

interface KeyFile {
  readonly path: string;
  readonly text: string;
}

async function promptForPassphrase({ path, text }: KeyFile, ask: SecretPrompt): Promise<string | undefined> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const passphrase = await ask(
      `${attempt === 1 ? "" : "Incorrect passphrase. "}Enter passphrase for ${path}: `,
    );
    if (passphrase === undefined || passphrase === "") return undefined;
    if (!(parseKeyText(text, passphrase) instanceof Error)) return passphrase;
  }
  return undefined;
}

/** The key file that keeps the login from being tried; undefined where something else may do. */
async function findLockedKey(login: EffectiveLogin): Promise<KeyFile | undefined> {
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
