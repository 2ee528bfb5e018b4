/**
 * @module Reads a certificate, its private key file and its CA certificate. The private key never leaves the host. Only
 * its public key and the checksum of its file are returned.
 */

import {
  buildPathsScript,
  type DanglingLink,
  defineTextQuery,
  definiteValue,
  type FollowUpHooks,
  getFileText,
  lines,
  type PathFacts,
  type PathQueryKey,
  type Planned,
  printPinnedFile,
  type ReadResult,
  ResponseError,
  type Script,
  script,
  takePaths,
  unreadable,
} from "../../framework/index.ts";
import type { CertificateSettings } from "./schema.ts";

export interface CertificateFacts {
  /**
   * The first certificate or signing request in the file. It is empty if the file contains neither, and undefined if
   * the file is missing.
   */
  readonly pem: string | undefined;
  /** Whether the certificate file contains a private key, which writing a new certificate would destroy. */
  readonly holdsKey: boolean;
  /** Whether the file has more than {@link pem}, such as a chain that someone has appended. Conn3x never writes that. */
  readonly hasOtherContent: boolean;
  /** The CA certificate in PEM format, or an empty string if no CA is configured or found. */
  readonly authorityPem: string;
  readonly key: PathFacts | undefined;
  /**
   * The DER-encoded public key, derived from the private key or the signing request. It is empty if openssl cannot read
   * the key, and undefined if the check was skipped.
   */
  readonly publicKey?: Buffer;
  readonly hasOpenssl: boolean;
  /** The host's current time, in milliseconds since the Unix epoch. */
  readonly now: number;
}

export type CertificateQueryKey = readonly [path: string, keyPath: string, caPath: string];

interface PrivateKeyQueryResult extends Pick<CertificateFacts, "hasOpenssl" | "now"> {
  readonly key: ReadResult<PathFacts | DanglingLink>;
}

const listKeySubjects = (subjects: readonly CertificateQueryKey[]): readonly PathQueryKey[] =>
  subjects.flatMap(([, key]) => (key === "" ? [] : [[key, true] as const]));

const extractFirstPemBlock = (text: string): string =>
  /-----BEGIN (CERTIFICATE(?: REQUEST)?)-----[^-]+-----END \1-----/.exec(text)?.[0].concat("\n") ?? "";

export const certificateFacts = defineTextQuery<
  CertificateFacts,
  CertificateQueryKey,
  PrivateKeyQueryResult,
  Planned<CertificateSettings>
>({
  subject: (settings) => [
    settings.path,
    definiteValue(settings.key_path) ?? "",
    definiteValue(settings.ca_path) ?? "",
  ],
  files: ([path, , ca]) => [[path, false], ...(ca === "" ? [] : [[ca, true] as const])],
  extraQuery: {
    buildScript: (subjects) =>
      lines([buildPathsScript(listKeySubjects(subjects), true), script`date +%s; command -v openssl`]),
    parse(stdout, subjects) {
      const { found, rest } = takePaths(stdout, listKeySubjects(subjects), true);
      const [seconds = "", openssl = ""] = rest.toString("utf8").split("\n");
      if (!/^\d+$/.test(seconds))
        throw new ResponseError("cannot be checked: the host did not report its time");
      const keys = [...found];
      return subjects.map(([, key]) => ({
        key: key === "" ? { state: "absent" } : keys.shift()!,
        hasOpenssl: openssl !== "",
        now: Number(seconds) * 1000,
      }));
    },
  },
  combine([file, authority], { key, ...host }, [, keyPath]) {
    const keyFile =
      key.state === "present" && key.facts.kind === "file" && key.facts.sha256 !== undefined
        ? key.facts
        : undefined;
    if (key.state !== "absent" && keyFile === undefined)
      return unreadable(
        `needs the key ${keyPath}, which ${key.state === "unreadable" ? key.why : "is not a readable file"}`,
        key.state === "unreadable" ? key.cause : undefined,
      );
    const text = getFileText(file!);
    const pem = extractFirstPemBlock(text);
    const facts = {
      ...host,
      pem: file!.content && pem,
      holdsKey: text.includes("PRIVATE KEY-----"),
      hasOtherContent: text.trim() !== pem.trim(),
      authorityPem: authority === undefined ? "" : extractFirstPemBlock(getFileText(authority)),
      key: keyFile,
    };
    return { state: "present", facts, ...(key.realNames && { realNames: key.realNames }) };
  },
});

/**
 * Returns a script that prints a private key so that it can be piped to another command. The script opens the key file
 * only once to avoid a race condition, and fails if an untrusted user could have created the file.
 */
export const printPrivateKey = (path: string): Script =>
  script`{ ${printPinnedFile(path, true, "")} || { printf '%s\n' ${`${path} is missing or not readable. A key in a user's directory must belong to that user`} >&2; false; }; }`;

export const pemToDer = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ""), "base64");

/**
 * Reads the public key from the private key or signing request, to verify that the certificate matches it. This query
 * is skipped if the certificate and key are unchanged since the last apply.
 */
export const publicKeyFollowUp: FollowUpHooks<CertificateSettings, CertificateFacts> = {
  buildProbe({ facts: { pem, key, hasOpenssl }, settings }) {
    const keyPath = definiteValue(settings.key_path);
    if (key === undefined && keyPath !== undefined) return undefined;
    if (!pem || !hasOpenssl || (pem === settings.pem && (key?.sha256 ?? null) === settings.key_sha256))
      return undefined;
    if (typeof settings.csr === "string")
      return { type: "script", script: script`printf %s ${settings.csr} | openssl req -noout -pubkey` };
    if (keyPath === undefined) return undefined;
    return {
      type: "script",
      script: script`${printPrivateKey(keyPath)} | openssl pkey -passin pass: -pubout`,
    };
  },
  parse: ({ response: { stdout }, facts }) => ({ ...facts, publicKey: pemToDer(stdout.toString("utf8")) }),
};
