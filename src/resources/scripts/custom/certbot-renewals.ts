/** @module Declares that certbot renews the certificate of a `custom` step that is named after a lineage, as in `conn3x//acme`. */
import type { CertificateRenewal } from "../../framework/index.ts";

/** certbot renews when a third of the lifetime is left at the latest, and its timer needs some time after that. */
const overdueFraction = 1 / 4;

export function listCertbotRenewals(name: string): readonly CertificateRenewal[] {
  const isLineage = /^\/etc\/letsencrypt\/live\/[^/]+$/.test(name);
  if (!isLineage) return [];
  return [{ path: `${name}/fullchain.pem`, remedy: "Run certbot renew on the host", overdueFraction }];
}
