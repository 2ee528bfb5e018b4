/** @module Decides whether a certificate needs attention, which depends on who renews it. */
import { plainObject } from "../../core/index.ts";
import { type Certificate, expiresSoon, listCertificates } from "../../platform/certificates.ts";
import { getRenewDays } from "../../resources/index.ts";
import { unmarkDeep } from "../../values/marks.ts";
import { memoize } from "../../values/memoize.ts";
import type { StoredInstance } from "../compare/claims.ts";

/** Returns the instances of a resource type on all hosts. Each call with the same type returns the same array. */
export type InstanceLookup = (type: string) => readonly StoredInstance[];

export interface RenewalContext {
  /** What writes the file, unless a step only delivers it. */
  readonly writer: "acme" | "step" | undefined;
  readonly findByType: InstanceLookup;
  readonly now: Date;
}

const dayMilliseconds = 24 * 60 * 60 * 1000;

/** Returns the remedy for a certificate that expires soon, or undefined if it does not or its renewal is not due yet. */
export function findRemedy(
  certificate: Certificate,
  { writer, findByType, now }: RenewalContext,
): string | undefined {
  if (!expiresSoon(certificate, now)) return undefined;
  const remaining = certificate.expires.getTime() - now.getTime();
  // The file can be a copy of a certificate that a step issues on another host.
  const renewDays = indexRenewDays(findByType("conn3x_certificate")).get(certificate.fingerprint);
  if (renewDays !== undefined)
    return remaining <= renewDays * dayMilliseconds ? "Run conn3x apply" : undefined;
  if (certificate.role === "issuer") return "Renew this issuer, and replace the chain";
  if (writer === "acme") {
    // certbot renews when a third of the lifetime is left at the latest, and its timer needs some time after that.
    const lifetime = certificate.expires.getTime() - certificate.validFrom.getTime();
    return remaining < lifetime / 4 ? "Run certbot renew on the host" : undefined;
  }
  return writer === "step" ? "Run conn3x apply" : "Renew it, and run conn3x apply";
}

/** Maps the fingerprint of each certificate that a step has issued to the step's renewal period in days. */
const indexRenewDays = memoize(
  (steps: readonly StoredInstance[]): ReadonlyMap<string, number> => new Map(steps.flatMap(listRenewDays)),
);

function listRenewDays({ object }: StoredInstance): readonly (readonly [string, number])[] {
  const { pem, renew_days, valid_days, is_ca } = plainObject(unmarkDeep(object).value);
  if (typeof pem !== "string") return [];
  const days = getRenewDays({
    renew_days: typeof renew_days === "number" ? renew_days : null,
    valid_days: typeof valid_days === "number" ? valid_days : null,
    is_ca: is_ca === true,
  });
  return listCertificates(pem).map(({ fingerprint }) => [fingerprint, days]);
}
