/** @module Defines how a step declares who renews a certificate file, which `conn3x health` needs to judge its expiry. */

/** The renewal of one certificate file. */
export interface CertificateRenewal {
  readonly path: string;
  /** The action that renews the certificate, without a final period. */
  readonly remedy: string;
  /** The fraction of the lifetime that remains when the renewal is overdue. Without it, a near expiry is always reported. */
  readonly overdueFraction?: number;
  /** The certificate that the state records, and how many days before its expiry it is renewed. Copies are judged alike. */
  readonly issued?: { readonly pem: string; readonly renewDays: number } | undefined;
}
