/** @module Reports the certificates in managed files that expire soon. No other content of a file leaves the host. */

import { listStoredClaims, listStoredRenewals } from "../../core/index.ts";
import { lines, type Script, script } from "../../host/shell/script.ts";
import { type Claim, expandEntries, isFilePart } from "../../model/claim.ts";
import { getKeyPath, getProperty } from "../../model/key.ts";
import { findLimitingCertificate, parseCertificates } from "../../platform/certificates.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import { removeExtraSlashes } from "../../values/host-path.ts";
import type { StoredInstance } from "../compare/claims.ts";
import type { CheckResults } from "./finding.ts";
import { findRemedy, type RenewalContext } from "./renewals.ts";

/** A file that may contain certificates. */
export interface CandidateFile {
  readonly path: string;
  readonly step: string | undefined;
  readonly renewal: RenewalContext["renewal"];
}

/** A file with such a name is reported if it has content but no certificate. Other `.pem` and `.der` files may hold a key. */
const certificateName = /\.(?:crt|cer|cert)$|\/(?:cert|fullchain)\.pem$/;

/** The number of paths in one command, which stays below the kernel's limit for arguments. */
const pathsPerCommand = 200;

/** Returns the files whose content the steps manage, and those whose renewal they declare. */
export function listCandidateFiles(instances: readonly StoredInstance[]): readonly CandidateFile[] {
  const files = instances.flatMap(({ type, object, name: step }): readonly CandidateFile[] => {
    const claims = listStoredClaims(type, object);
    // A tree can have many thousands of files, so their names select them.
    const entries = listWrittenFiles(claims.flatMap((claim) => expandEntries(claim))).filter(
      (path) => certificateName.test(path) || /\.(?:pem|der)$/.test(path),
    );
    const written = [...listWrittenFiles(claims), ...entries].map((path) => ({
      path,
      step,
      renewal: undefined,
    }));
    const renewed = listStoredRenewals(type, object).map((renewal) => ({
      path: removeExtraSlashes(renewal.path),
      step,
      renewal,
    }));
    return [...written, ...renewed];
  });
  return [...new Map(files.map((file) => [file.path, file])).values()];
}

const listWrittenFiles = (claims: readonly Claim[]): readonly string[] =>
  claims
    .filter(({ role }) => role === "sets" || role === "delivers")
    .filter((claim) => getProperty(claim.key) === "content" || isFilePart(claim))
    .flatMap(({ key }) => getKeyPath(key) ?? []);

export function buildCertificatesScript(files: readonly CandidateFile[]): Script {
  const batches = Map.groupBy(files, (_, index) => Math.floor(index / pathsPerCommand));
  return lines(
    [...batches.values()].map((batch) => script`c3x_print_certificates ${batch.map(({ path }) => path)}`),
  );
}

export function checkCertificates(
  sections: Sections,
  files: readonly CandidateFile[],
  { findByType, now }: Omit<RenewalContext, "renewal">,
): CheckResults {
  const check = "certificate";
  if (sections.has("certificates-failed")) return [{ check, reason: "the managed files could not be read" }];
  const linesByPath = Map.groupBy(sections.lines("certificates"), (line) =>
    line.slice(line.indexOf(" ") + 1),
  );
  return files.flatMap(({ path, step, renewal }): CheckResults => {
    const words = (linesByPath.get(path.replaceAll("\n", " ")) ?? []).map((line) => line.split(" ", 1)[0]!);
    const isPlaceholder = words[0] === "empty:" && renewal === undefined;
    if (isPlaceholder) return [];
    const certificates = parseCertificates(words.map(decodeBlock));
    // Only a PEM marker shows that a certificate is meant. Other DER files, such as revocation lists, begin like one.
    const pemBlocks = words.filter((word) => !word.includes(":")).length;
    const certificate = findLimitingCertificate(certificates);
    const isMissing = certificate === undefined && certificateName.test(path);
    if (isMissing || certificates.length < pemBlocks)
      return [{ check, reason: `${path} is missing, too large or not a valid certificate` }];
    if (certificate === undefined) return [];
    const remedy = findRemedy(certificate, { renewal, findByType, now });
    if (remedy === undefined) return [];
    const expires = certificate.expires.toISOString();
    const verb = certificate.expires < now ? "expired" : "expires";
    const detail = `${verb} ${expires.slice(0, "YYYY-MM-DD".length)}, ${certificate.subject}`;
    return [{ check, name: path, detail, step, expires, remedy }];
  });
}

/** Decodes the first word of a line that `c3x_print_certificates` has printed. */
const decodeBlock = (word: string): Buffer =>
  word.startsWith("der:") ? Buffer.from(word.slice("der:".length), "hex") : Buffer.from(word, "base64");
