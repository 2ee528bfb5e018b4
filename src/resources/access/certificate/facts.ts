/**
 * @module Facts about a certificate, its key and its authority. Of a private key only the hash of its file and its public half
 * leave the host.
 */

import {
  AnswerError,
  askPaths,
  type DanglingLink,
  definite,
  type FollowUpHooks,
  type Found,
  lines,
  type PathFacts,
  type PathSubject,
  type Planned,
  printHeld,
  type Script,
  type Squatter,
  script,
  takePaths,
  textFacts,
  textOf,
  unreadable,
} from "../../framework/index.ts";
import type { CertificateSettings } from "./schema.ts";

export interface CertificateFacts {
  /** The first certificate or request in the file, and nothing else of it. Empty if it has none; undefined without a file. */
  readonly pem: string | undefined;
  /** The owner of the file and of its parents; undefined without a file. */
  readonly file: Squatter | undefined;
  /** Whether the file holds a private key, which a new certificate would overwrite. */
  readonly holdsKey: boolean;
  /** Empty without one. */
  readonly authorityPem: string;
  readonly key: PathFacts | undefined;
  /** The public half of the key or the request, in DER; empty if openssl cannot read it. Unset: it is known to fit. */
  readonly publicKey?: Buffer;
  readonly hasOpenssl: boolean;
  /** The host's time in milliseconds since 1970. */
  readonly now: number;
}

export type CertificateSubject = readonly [path: string, keyPath: string, caPath: string];

interface KeyAnswer extends Pick<CertificateFacts, "hasOpenssl" | "now"> {
  readonly key: Found<PathFacts | DanglingLink>;
}

const keysOf = (subjects: readonly CertificateSubject[]): readonly PathSubject[] =>
  subjects.flatMap(([, key]) => (key === "" ? [] : [[key, true] as const]));

const firstBlock = (text: string): string =>
  /-----BEGIN (CERTIFICATE(?: REQUEST)?)-----[^-]+-----END \1-----/.exec(text)?.[0].concat("\n") ?? "";

export const certificateFacts = textFacts<
  CertificateFacts,
  CertificateSubject,
  KeyAnswer,
  Planned<CertificateSettings>
>({
  subject: (settings) => [settings.path, definite(settings.key_path) ?? "", definite(settings.ca_path) ?? ""],
  files: ([path, , ca]) => [[path, false], ...(ca === "" ? [] : [[ca, true] as const])],
  also: {
    ask: (subjects) => lines([askPaths(keysOf(subjects), true), script`date +%s; command -v openssl`]),
    parse(stdout, subjects) {
      const { found, rest } = takePaths(stdout, keysOf(subjects), true);
      const [seconds = "", openssl = ""] = rest.toString("utf8").split("\n");
      if (!/^\d+$/.test(seconds))
        throw new AnswerError("cannot be checked: the host did not report its time");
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
    const facts = {
      ...host,
      pem: file!.content && firstBlock(textOf(file!)),
      file: file!.file,
      holdsKey: textOf(file!).includes("PRIVATE KEY-----"),
      authorityPem: authority === undefined ? "" : firstBlock(textOf(authority)),
      key: keyFile,
    };
    return { state: "present", facts };
  },
});

/** Prints a private key, for a pipe: opened once, and only if no other user can have put it there. */
export const printKey = (path: string): Script =>
  script`{ ${printHeld(path, true, "")} || { printf '%s\n' ${`${path} is missing or not readable. A key in a user's directory must belong to that user`} >&2; false; }; }`;

export const derOf = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ""), "base64");

/** Asked only if the certificate or the key is not the one of the last apply. */
export const publicKey: FollowUpHooks<CertificateSettings, CertificateFacts> = {
  ask({ facts: { pem, key, hasOpenssl }, settings }) {
    if (!pem || !hasOpenssl || (pem === settings.pem && (key?.sha256 ?? null) === settings.key_sha256))
      return undefined;
    if (typeof settings.csr === "string")
      return { ask: "script", script: script`printf %s ${settings.csr} | openssl req -noout -pubkey` };
    const keyPath = definite(settings.key_path);
    if (key === undefined || keyPath === undefined) return undefined;
    return { ask: "script", script: script`${printKey(keyPath)} | openssl pkey -passin pass: -pubout` };
  },
  parse: ({ response: { stdout }, facts }) => ({ ...facts, publicKey: derOf(stdout.toString("utf8")) }),
};
