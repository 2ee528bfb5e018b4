/** @module Computes the desired contents of a certificate from the step's settings and their defaults. */

import { isIP } from "node:net";
import { knownEntries, knownStrings, type Stored } from "../../framework/index.ts";
import type { CertificateSettings } from "./schema.ts";
import { subjectFields, usageIds } from "./schema.ts";

export interface DesiredCertificateFields {
  readonly subject: readonly (readonly [field: string, value: string])[];
  /** The subject alternative names, each in the form `DNS:NAME` or `IP:ADDRESS`. */
  readonly names: readonly string[];
  readonly isCa: boolean;
  /** The object identifiers (OIDs) of the extended key usages. */
  readonly usages: readonly string[];
  readonly validDays: number;
  readonly renewDays: number;
}

/** Formats a host name or IP address as a normalised subject alternative name, such as `DNS:example.org`. */
export function formatAlternativeName(name: string): string {
  if (isIP(name) === 0) return `DNS:${name.toLowerCase()}`;
  return `IP:${isIP(name) === 4 ? name : new URL(`http://[${name}]`).hostname.slice(1, -1)}`;
}

/** Returns the lifetime in days of a new certificate. */
export const getValidDays = ({
  valid_days,
  is_ca,
}: {
  readonly valid_days: number | null;
  readonly is_ca: boolean;
}): number => valid_days ?? (is_ca ? 3650 : 365);

/** Returns the number of days before its expiry from which a certificate is reissued. */
export const getRenewDays = (
  settings: Pick<Stored<CertificateSettings>, "renew_days" | "valid_days" | "is_ca">,
): number => settings.renew_days ?? getValidDays(settings) / 3;

export function buildProfile(settings: Stored<CertificateSettings>): DesiredCertificateFields {
  const commonName = settings.common_name ?? "";
  const isCa = settings.is_ca;
  const isAddress = isIP(commonName) !== 0 && !commonName.includes("%");
  const isHostName = !isAddress && /^(\*\.)?[\w-]+(\.[\w-]+)*$/.test(commonName);
  const names = [
    ...knownStrings(settings.dns_names ?? (isHostName && !isCa ? [commonName] : [])),
    ...knownStrings(settings.ip_addresses ?? (isAddress && !isCa ? [commonName] : [])),
  ];
  const fields = knownEntries(settings.subject).toSorted(
    ([a], [b]) => subjectFields.indexOf(a) - subjectFields.indexOf(b),
  );
  return {
    subject: [...fields, ["CN", commonName]],
    names: [...new Set(names.map(formatAlternativeName))],
    isCa,
    usages: knownStrings(settings.usages ?? (isCa ? [] : ["server_auth", "client_auth"])).map(
      (name) => usageIds[name]!,
    ),
    validDays: getValidDays(settings),
    renewDays: getRenewDays(settings),
  };
}
