/** @module Reads X.509 certificates in PEM and DER format, and decides whether they need to be renewed. */
import { X509Certificate } from "node:crypto";

export interface Certificate {
  /** The distinguished name on one line, or else the alternative names. It is untrusted text. */
  readonly subject: string;
  readonly fingerprint: string;
  readonly validFrom: Date;
  readonly expires: Date;
  /** An issuer is in the chain of a leaf in the same file. An authority is any other CA or self-signed certificate. */
  readonly role: "leaf" | "issuer" | "authority";
}

const pemBlock = /-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----/g;

const dayMilliseconds = 24 * 60 * 60 * 1000;

/** Returns the certificates in a text, in their order. Other text and blocks that cannot be parsed are skipped. */
export const listCertificates = (text: string): readonly Certificate[] =>
  parseCertificates(
    text
      .matchAll(pemBlock)
      .map(([, base64]) => Buffer.from(base64!, "base64"))
      .toArray(),
  );

/** Parses the DER certificates of one file, and skips those that are invalid. */
export function parseCertificates(blocks: readonly Buffer[]): readonly Certificate[] {
  const all = blocks.flatMap((der) => parseBlock(der) ?? []);
  const issuers = findIssuers(all);
  const getRole = (parsed: X509Certificate): Certificate["role"] => {
    if (issuers.has(parsed)) return "issuer";
    return isAuthority(parsed) ? "authority" : "leaf";
  };
  return all.map((parsed) => ({
    subject: parsed.subject?.replaceAll("\n", ", ") ?? parsed.subjectAltName ?? "",
    fingerprint: parsed.fingerprint256,
    validFrom: parsed.validFromDate,
    expires: parsed.validToDate,
    role: getRole(parsed),
  }));
}

function parseBlock(der: Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(der);
  } catch {
    return undefined;
  }
}

/** Old roots have no extensions, and are only recognised as self-signed. */
const isAuthority = ({ ca, subject, issuer }: X509Certificate): boolean => ca || subject === issuer;

/** Returns the authorities in the chains of the leaves. Among the versions of an issuer, the one that expires last counts. */
function findIssuers(all: readonly X509Certificate[]): ReadonlySet<X509Certificate> {
  const authorities = all
    .filter(isAuthority)
    .sort((a, b) => b.validToDate.getTime() - a.validToDate.getTime());
  const bySubject = Map.groupBy(authorities, ({ subject }) => subject);
  const leaves = new Set(all.filter((one) => !isAuthority(one)));
  const chains = new Set(leaves);
  // The loop also visits the issuers that it adds, each of them once.
  for (const certificate of chains) {
    const issuer = bySubject.get(certificate.issuer)?.find((one) => certificate.checkIssued(one));
    if (issuer !== undefined) chains.add(issuer);
  }
  return chains.difference(leaves);
}

/**
 * Checks whether a certificate has less than a quarter of its lifetime left, with a notice of at least 14 and at most 30
 * days. ACME clients renew when a third is left, so a certificate for 45 days or more that is renewed on time never qualifies.
 */
export function expiresSoon({ validFrom, expires }: Certificate, now: Date): boolean {
  const lifetime = expires.getTime() - validFrom.getTime();
  const remaining = expires.getTime() - now.getTime();
  const notice = Math.max(14 * dayMilliseconds, Math.min(30 * dayMilliseconds, lifetime / 4));
  return remaining < notice;
}

/**
 * Returns the certificate whose expiry ends the use of a file: the leaf or issuer that expires first, or else the
 * authority that expires last. Bundles and chains often keep an old root, which does no harm.
 */
export function findLimitingCertificate(certificates: readonly Certificate[]): Certificate | undefined {
  const byExpiry = certificates.toSorted((a, b) => a.expires.getTime() - b.expires.getTime());
  return byExpiry.find(({ role }) => role !== "authority") ?? byExpiry.at(-1);
}
