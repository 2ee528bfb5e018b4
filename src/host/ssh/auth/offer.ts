/**
 * @module Things to offer to a host for logging in.
 */
import type {
  AnyAuthMethod,
  AuthenticationType,
  OpenSSHAgent,
  ParsedKey,
  SignCallback,
  SigningRequestOptions,
} from "ssh2";
import type { EffectiveLogin } from "../config/effective-login.ts";
import { printableExcerpt } from "../host-error.ts";
import { findOriginalKey, rsaBits, signatureVariants } from "./rsa-signatures.ts";

/** Most notes that the report of a failed login has. */
export const maxNotes = 20;

/** Something to offer. */
export interface AuthOffer {
  /** The method's name on the wire (RFC 4252). */
  readonly method: AuthenticationType;
  /** Offers with one label are one to a person: a key with another signature. */
  readonly label: string;
  readonly authMethod: AnyAuthMethod;
  /** Of a key: its public part in wire form. */
  readonly publicKey?: Buffer;
}

/** Offers that are found when their turn comes. */
export interface OfferStage {
  readonly method: AuthenticationType;
  readonly label: string;
  /** Whether they are one to a person where none of them is wanted. */
  readonly isReportedAsGroup?: true;
  find(): Promise<readonly AuthOffer[]>;
}

/** A key as one offer for each signature that is allowed; why it is none goes into `notes`. */
export function keyOffers(
  { user: username, algorithms }: EffectiveLogin,
  key: ParsedKey,
  label: string,
  notes: string[],
  agent?: OpenSSHAgent,
): readonly AuthOffer[] {
  const bits = rsaBits(key.getPublicSSH());
  if (bits !== undefined && bits < algorithms.requiredRsaSize) {
    notes.push(`${label}: it has ${bits} bits, but required_rsa_size is ${algorithms.requiredRsaSize}`);
    return [];
  }
  const signing = signatureVariants(key, algorithms.pubkeyAcceptedAlgorithms);
  if (signing.length === 0) notes.push(`${label}: pubkey_accepted_algorithms does not allow ${key.type}`);
  return signing.map((one): AuthOffer => {
    const authMethod: AnyAuthMethod =
      agent === undefined
        ? { type: "publickey", username, key: one }
        : { type: "agent", username, agent: restrictAgentToKey(agent, one) };
    return { method: "publickey", label, authMethod, publicKey: key.getPublicSSH() };
  });
}

/** The agent as if it held this key only. */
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

/** The password: plain, then as the answer to a single hidden prompt. */
export function passwordOffers(
  { user: username, password }: EffectiveLogin,
  notes: string[],
): readonly AuthOffer[] {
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
        // The password is for a single hidden question, the first one: it is no second factor, and no new password for an
        // account whose old one has expired.
        prompt: (_name, instructions, _language, prompts, finish) => {
          if (prompts.length === 1 && prompts[0]!.echo !== true && !hasSentPassword) {
            hasSentPassword = true;
            finish([password]);
            return;
          }
          const promptText = [instructions, ...prompts.slice(0, 5).map(({ prompt }) => prompt)].join(" ");
          const note = `the prompt ${JSON.stringify(printableExcerpt(promptText))}: only a single password prompt is supported`;
          // A host may ask without end.
          if (notes.length < maxNotes && !notes.includes(note)) notes.push(note);
          finish([]);
        },
      },
    },
  ];
}
