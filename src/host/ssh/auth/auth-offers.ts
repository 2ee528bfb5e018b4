/** @module Converts keys and passwords to the authentication attempts that the `ssh2` library sends to a host. */
import type {
  AnyAuthMethod,
  AuthenticationType,
  OpenSSHAgent,
  ParsedKey,
  SignCallback,
  SigningRequestOptions,
} from "ssh2";
import type { EffectiveLoginSettings } from "../config/effective-login-settings.ts";
import { printableExcerpt } from "../host-error.ts";
import { findOriginalKey, rsaBits, signatureVariants } from "./rsa-signatures.ts";

/** The maximum number of explanatory notes, such as why a key was skipped, in an authentication error. */
export const maxNotes = 20;

/** One credential that can be offered to a host with one authentication method. */
export interface SshAuthAttempt {
  /** The name of the authentication method in the SSH protocol (RFC 4252). */
  readonly method: AuthenticationType;
  /**
   * The description of the credential in messages. A key keeps the same label when it is tried with different signature
   * algorithms.
   */
  readonly label: string;
  readonly authMethod: AnyAuthMethod;
  /** The public key in SSH wire format, if the credential is a key. */
  readonly publicKey?: Buffer;
}

/**
 * A group of credentials, such as the SSH agent's keys. It is loaded lazily, after the earlier groups have been tried.
 */
export interface CredentialGroup {
  readonly method: AuthenticationType;
  readonly label: string;
  /**
   * If true and the host does not support this authentication method, the error message mentions the group once instead
   * of listing each credential.
   */
  readonly isReportedAsGroup?: true;
  find(): Promise<readonly SshAuthAttempt[]>;
}

/**
 * Returns one authentication attempt for each signature algorithm that is allowed for a key. If the key cannot be used,
 * the reason is added to `notes`.
 */
export function keyOffers(
  { user: username, algorithms }: EffectiveLoginSettings,
  key: ParsedKey,
  label: string,
  notes: string[],
  agent?: OpenSSHAgent,
): readonly SshAuthAttempt[] {
  const bits = rsaBits(key.getPublicSSH());
  if (bits !== undefined && bits < algorithms.requiredRsaSize) {
    notes.push(
      `${label} was skipped because it has ${bits} bits, but required_rsa_size is ${algorithms.requiredRsaSize}`,
    );
    return [];
  }
  const signing = signatureVariants(key, algorithms.pubkeyAcceptedAlgorithms);
  if (signing.length === 0) notes.push(`${label}: pubkey_accepted_algorithms does not allow ${key.type}`);
  return signing.map((one): SshAuthAttempt => {
    const authMethod: AnyAuthMethod =
      agent === undefined
        ? { type: "publickey", username, key: one }
        : { type: "agent", username, agent: restrictAgentToKey(agent, one) };
    return { method: "publickey", label, authMethod, publicKey: key.getPublicSSH() };
  });
}

/** Returns a view of an SSH agent that lists only one key. */
function restrictAgentToKey(agent: OpenSSHAgent, only: ParsedKey): OpenSSHAgent {
  return Object.assign(Object.create(agent) as OpenSSHAgent, {
    getIdentities: (done: (error: null, keys: readonly ParsedKey[]) => void) => done(null, [only]),
    sign(key: ParsedKey, data: Buffer, options: SigningRequestOptions, done: SignCallback): void {
      const original = findOriginalKey(key);
      if (original === undefined) agent.sign(key, data, options, done);
      else agent.sign(original.key, data, { hash: original.hash }, done);
    },
  });
}

/**
 * Returns the two ways to authenticate with the configured password: the SSH `password` method, followed by
 * `keyboard-interactive`.
 */
export function passwordOffers(
  { user: username, password }: EffectiveLoginSettings,
  notes: string[],
): readonly SshAuthAttempt[] {
  if (password === undefined) return [];
  let hasSentPassword = false;
  return [
    { method: "password", label: "password", authMethod: { type: "password", username, password } },
    {
      method: "keyboard-interactive",
      label: "keyboard-interactive with the password",
      authMethod: {
        type: "keyboard-interactive",
        username,
        // Send the password only once, and only if the host shows a single prompt with hidden input. Other prompts may
        // ask for a second factor or a new password.
        prompt: (_name, instructions, _language, prompts, finish) => {
          if (prompts.length === 1 && prompts[0]!.echo !== true && !hasSentPassword) {
            hasSentPassword = true;
            finish([password]);
            return;
          }
          const promptText = [instructions, ...prompts.slice(0, 5).map(({ prompt }) => prompt)].join(" ");
          const note = `Conn3x did not respond to the prompt ${JSON.stringify(printableExcerpt(promptText))} because it supports only a single password prompt`;
          // Limit the number of notes in the error message, because a host can send any number of prompts.
          if (notes.length < maxNotes && !notes.includes(note)) notes.push(note);
          finish([]);
        },
      },
    },
  ];
}
