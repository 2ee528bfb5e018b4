/** @module Reads X.509 certificates from PEM text, and decides whether they need to be renewed. */
import { X509Certificate } from "node:crypto";

export interface Certificate {
  /** The distinguished name on one line, or else the alternative names. It is untrusted text. */
  readonly subject: string;
  readonly validFrom: Date;
  readonly expires: Date;
  /** Whether it is a CA certificate or is self-signed, as old roots without extensions are. */
  readonly isAuthority: boolean;
}

const pemBlock = /-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\s]+)-----END CERTIFICATE-----/g;

const dayMilliseconds = 24 * 60 * 60 * 1000;

/** Returns the certificates in a text, in their order. Other text and blocks that cannot be parsed are skipped. */
export const listCertificates = (text: string): readonly Certificate[] =>
  text
    .matchAll(pemBlock)
    .flatMap(([, base64]) => parseCertificate(Buffer.from(base64!, "base64")))
    .toArray();

function parseCertificate(der: Buffer): readonly Certificate[] {
  try {
    const parsed = new X509Certificate(der);
    return [
      {
        subject: parsed.subject?.replaceAll("\n", ", ") ?? parsed.subjectAltName ?? "",
        validFrom: parsed.validFromDate,
        expires: parsed.validToDate,
        isAuthority: parsed.ca || parsed.subject === parsed.issuer,
      },
    ];
  } catch {
    return [];
  }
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
 * Returns the certificate whose expiry ends the use of a file: the end-entity certificate that expires first, or else the
 * authority that expires last. Bundles and chains often keep an old root, which does no harm.
 */
export function findLimitingCertificate(certificates: readonly Certificate[]): Certificate | undefined {
  const byExpiry = certificates.toSorted((a, b) => a.expires.getTime() - b.expires.getTime());
  return byExpiry.find(({ isAuthority }) => !isAuthority) ?? byExpiry.at(-1);
}
