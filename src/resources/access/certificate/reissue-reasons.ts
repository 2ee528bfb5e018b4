/**
 * @module Determines why a certificate must be reissued. The decision is based on the certificate's contents, so it
 * does not matter which tool created the certificate.
 */

import { X509Certificate } from "node:crypto";
import { isSameSet, type Stored } from "../../framework/index.ts";
import { buildProfile, formatAlternativeName } from "./desired-fields.ts";
import { extractSubjectPublicKey } from "./extract-public-key.ts";
import { type CertificateFacts, pemToDer } from "./facts.ts";
import type { CertificateSettings } from "./schema.ts";

const millisecondsPerDay = 86_400_000;

/** Parses a PEM certificate. Returns undefined if the text is not a valid certificate. */
export function parseCertificate(pem: string | undefined): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pem ?? "");
    // Accessing `publicKey` throws if the key is corrupt.
    return certificate.publicKey && !Number.isNaN(Date.parse(certificate.validTo)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}

/** Formats the expiry time of a certificate as an RFC 3339 timestamp. */
export const formatExpiry = ({ validTo }: X509Certificate): string =>
  new Date(validTo).toISOString().replace(".000", "");

/**
 * Returns the reasons why a certificate must be reissued, or an empty list if it is up to date. The messages never
 * include the current time, because that would invalidate a saved plan.
 */
export function listReissueReasons(
  facts: CertificateFacts,
  settings: Stored<CertificateSettings>,
): readonly string[] {
  const { pem = "", key, publicKey } = facts;
  if (settings.key_path !== null && key === undefined) return ["its private key is missing"];
  const certificate = parseCertificate(pem);
  if (settings.request ? !pem.includes("REQUEST") : certificate === undefined)
    return [`the file does not contain a valid ${settings.request ? "signing request" : "certificate"}`];
  const certified = extractSubjectPublicKey(
    certificate?.raw ?? pemToDer(pem),
    certificate ? "certificate" : "request",
  );
  if (publicKey !== undefined && !certified?.equals(publicKey))
    return ["it does not match the configured key"];
  if (certificate !== undefined) return listMismatches(certificate, facts, settings);
  return typeof settings.pem === "string" && settings.pem !== pem ? ["the signing request was replaced"] : [];
}

function listMismatches(
  certificate: X509Certificate,
  { authorityPem, now }: CertificateFacts,
  settings: Stored<CertificateSettings>,
): readonly string[] {
  const profile = buildProfile(settings);
  const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  const issuer = settings.ca_path === null ? certificate : parseCertificate(authorityPem);
  const subject = Object.entries(certificate.toLegacyObject().subject ?? {});
  const names = (certificate.subjectAltName?.split(", ") ?? []).map((name) =>
    formatAlternativeName(name.replace(/^(DNS|IP Address):/, "")),
  );
  const checks: readonly (readonly [passes: boolean, reason: string])[] = [
    [
      to - now > profile.renewDays * millisecondsPerDay,
      `it is due for renewal (expiry: ${formatExpiry(certificate)})`,
    ],
    [from < now + millisecondsPerDay, "it is not valid yet"],
    [
      settings.valid_days === null || Math.round((to - from) / millisecondsPerDay) === profile.validDays,
      "its validity period differs from valid_days",
    ],
    [
      isSameSet(subject.map(String), profile.subject.map(String)),
      "its subject differs from the configuration",
    ],
    [isSameSet(names, profile.names), "its DNS names or IP addresses differ from the configuration"],
    [
      certificate.ca === profile.isCa && isSameSet(certificate.keyUsage ?? [], profile.usages),
      "its key usages or CA flag differ from the configuration",
    ],
    [
      issuer !== undefined && certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey),
      "it was not signed by the expected issuer",
    ],
  ];
  return checks.flatMap(([passes, reason]) => (passes ? [] : [reason]));
}
