/**
 * @module Facts about a certificate, its key and its authority. Of a private key only the hash of its file and its public half
 * leave the host.
 */

import {
  buildPathsScript,
  type DanglingLink,
  defineTextQuery,
  definiteValue,
  type EntryOwnership,
  type FollowUpHooks,
  getFileText,
  lines,
  type PathFacts,
  type PathSubject,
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
  /** The first certificate or request in the file, and nothing else of it. Empty if it has none; undefined without a file. */
  readonly pem: string | undefined;
  /** The owner of the file and of its parents; undefined without a file. */
  readonly file: EntryOwnership | undefined;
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
  readonly key: ReadResult<PathFacts | DanglingLink>;
}

const keysOf = (subjects: readonly CertificateSubject[]): readonly PathSubject[] =>
  subjects.flatMap(([, key]) => (key === "" ? [] : [[key, true] as const]));

const firstBlock = (text: string): string =>
  /-----BEGIN (CERTIFICATE(?: REQUEST)?)-----[^-]+-----END \1-----/.exec(text)?.[0].concat("\n") ?? "";

export const certificateFacts = defineTextQuery<
  CertificateFacts,
  CertificateSubject,
  KeyAnswer,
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
      lines([buildPathsScript(keysOf(subjects), true), script`date +%s; command -v openssl`]),
    parse(stdout, subjects) {
      const { found, rest } = takePaths(stdout, keysOf(subjects), true);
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
    const facts = {
      ...host,
      pem: file!.content && firstBlock(getFileText(file!)),
      file: file!.file,
      holdsKey: getFileText(file!).includes("PRIVATE KEY-----"),
      authorityPem: authority === undefined ? "" : firstBlock(getFileText(authority)),
      key: keyFile,
    };
    return { state: "present", facts };
  },
});

/** Prints a private key, for a pipe: opened once, and only if no other user can have put it there. */
export const printKey = (path: string): Script =>
  script`{ ${printPinnedFile(path, true, "")} || { printf '%s\n' ${`${path} is missing or not readable. A key in a user's directory must belong to that user`} >&2; false; }; }`;

export const derOf = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ""), "base64");

/** Asked only if the certificate or the key is not the one of the last apply. */
export const publicKey: FollowUpHooks<CertificateSettings, CertificateFacts> = {
  buildProbe({ facts: { pem, key, hasOpenssl }, settings }) {
    if (!pem || !hasOpenssl || (pem === settings.pem && (key?.sha256 ?? null) === settings.key_sha256))
      return undefined;
    if (typeof settings.csr === "string")
      return { type: "script", script: script`printf %s ${settings.csr} | openssl req -noout -pubkey` };
    const keyPath = definiteValue(settings.key_path);
    if (key === undefined || keyPath === undefined) return undefined;
    return { type: "script", script: script`${printKey(keyPath)} | openssl pkey -passin pass: -pubout` };
  },
  parse: ({ response: { stdout }, facts }) => ({ ...facts, publicKey: derOf(stdout.toString("utf8")) }),
};
