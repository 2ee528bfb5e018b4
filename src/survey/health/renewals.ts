/** @module Decides whether a certificate needs attention, which depends on who renews it. */
import { listStoredRenewals } from "../../core/index.ts";
import { type Certificate, expiresSoon, listCertificates } from "../../platform/certificates.ts";
import type { CertificateRenewal } from "../../resources/framework/index.ts";
import { kinds } from "../../resources/index.ts";
import { memoize } from "../../values/memoize.ts";
import type { StoredInstance } from "../compare/claims.ts";

/** Returns the instances of a resource type on all hosts. Each call with the same type returns the same array. */
export type InstanceLookup = (type: string) => readonly StoredInstance[];

export interface RenewalContext {
  /** The renewal of the file, unless a step only delivers it. */
  readonly renewal: CertificateRenewal | undefined;
  readonly findByType: InstanceLookup;
  readonly now: Date;
}

const dayMilliseconds = 24 * 60 * 60 * 1000;

/** Returns the remedy for a certificate that expires soon, or undefined if it does not or its renewal is not due yet. */
export function findRemedy(
  certificate: Certificate,
  { renewal, findByType, now }: RenewalContext,
): string | undefined {
  if (!expiresSoon(certificate, now)) return undefined;
  const remaining = certificate.expires.getTime() - now.getTime();
  // The file can be a copy of a certificate that a step issues on another host.
  const original = findOriginal(certificate, findByType);
  if (original !== undefined)
    return remaining <= original.renewDays * dayMilliseconds ? original.remedy : undefined;
  if (certificate.role === "issuer") return "Renew this issuer, and replace the chain";
  if (renewal === undefined) return "Renew it, and run conn3x apply";
  if (renewal.overdueFraction === undefined) return renewal.remedy;
  const lifetime = certificate.expires.getTime() - certificate.validFrom.getTime();
  return remaining < lifetime * renewal.overdueFraction ? renewal.remedy : undefined;
}

/** The renewal of a certificate that a step has issued. */
interface IssuedRenewal {
  readonly remedy: string;
  readonly renewDays: number;
}

/** Returns the renewal of the step, on any host, that has issued a certificate. */
function findOriginal({ fingerprint }: Certificate, findByType: InstanceLookup): IssuedRenewal | undefined {
  for (const kind of kinds.values()) {
    if (kind.role !== "step" || kind.occupies.renewals === undefined) continue;
    const renewal = indexByFingerprint(findByType(kind.type)).get(fingerprint);
    if (renewal !== undefined) return renewal;
  }
  return undefined;
}

const indexByFingerprint = memoize((steps: readonly StoredInstance[]): ReadonlyMap<string, IssuedRenewal> => {
  const index = new Map<string, IssuedRenewal>();
  for (const { remedy, issued } of steps.flatMap(({ type, object }) => listStoredRenewals(type, object))) {
    if (issued === undefined) continue;
    for (const { fingerprint } of listCertificates(issued.pem))
      index.set(fingerprint, { remedy, renewDays: issued.renewDays });
  }
  return index;
});
