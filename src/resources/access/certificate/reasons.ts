/**
 * @module Why a certificate has to be issued again. It is judged by what it says, not by who wrote it.
 */

import { X509Certificate } from "node:crypto";
import { isSameSet, type Stored } from "../../framework/index.ts";
import { type CertificateFacts, derOf } from "./facts.ts";
import { alternativeName, profileOf } from "./profile.ts";
import type { CertificateSettings } from "./schema.ts";
import { subjectPublicKey } from "./subject-public-key.ts";

const day = 86_400_000;

/** Undefined for what is no certificate. */
export function parseCertificate(pem: string | undefined): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(pem ?? "");
    // Reading the key throws where that is damaged.
    return certificate.publicKey && !Number.isNaN(Date.parse(certificate.validTo)) ? certificate : undefined;
  } catch {
    return undefined;
  }
}

/** RFC 3339. */
export const expiryOf = ({ validTo }: X509Certificate): string =>
  new Date(validTo).toISOString().replace(".000", "");

/** Empty if the file can stay. No reason changes with the time, so that a saved plan stays valid. */
export function reasonsToIssue(
  facts: CertificateFacts,
  settings: Stored<CertificateSettings>,
): readonly string[] {
  const { pem = "", key, publicKey } = facts;
  if (settings.key_path !== null && key === undefined) return ["its private key is missing"];
  const certificate = parseCertificate(pem);
  if (settings.request ? !pem.includes("REQUEST") : certificate === undefined)
    return [`the file is no ${settings.request ? "request" : "certificate"}`];
  const certified = subjectPublicKey(certificate?.raw ?? derOf(pem), certificate ? "certificate" : "request");
  if (publicKey !== undefined && !certified?.equals(publicKey)) return ["it is for another key"];
  if (certificate !== undefined) return mismatches(certificate, facts, settings);
  return typeof settings.pem === "string" && settings.pem !== pem ? ["the request was replaced"] : [];
}

function mismatches(
  certificate: X509Certificate,
  { authorityPem, now }: CertificateFacts,
  settings: Stored<CertificateSettings>,
): readonly string[] {
  const profile = profileOf(settings);
  const [from, to] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
  const issuer = settings.ca_path === null ? certificate : parseCertificate(authorityPem);
  const subject = Object.entries(certificate.toLegacyObject().subject ?? {});
  const names = (certificate.subjectAltName?.split(", ") ?? []).map((name) =>
    alternativeName(name.replace(/^(DNS|IP Address):/, "")),
  );
  const checks: readonly (readonly [holds: boolean, otherwise: string])[] = [
    [to - now > profile.renewDays * day, `it is valid until ${expiryOf(certificate)} only`],
    [from < now + day, "it is not valid yet"],
    [
      settings.valid_days === null || Math.round((to - from) / day) === profile.validDays,
      "it has another lifetime",
    ],
    [isSameSet(subject.map(String), profile.subject.map(String)), "it has another subject"],
    [isSameSet(names, profile.names), "it is for other names"],
    [
      certificate.ca === profile.isCa && isSameSet(certificate.keyUsage ?? [], profile.usages),
      "it has other usages",
    ],
    [
      issuer !== undefined && certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey),
      "it is signed by another authority",
    ],
  ];
  return checks.flatMap(([holds, otherwise]) => (holds ? [] : [otherwise]));
}
