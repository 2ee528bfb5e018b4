/** @module Declares that an apply renews the certificate of a `certificate` step. */
import type { CertificateRenewal, Stored } from "../../framework/index.ts";
import { getRenewDays } from "./desired-fields.ts";
import type { CertificateSettings } from "./schema.ts";

export function describeRenewal(settings: Stored<CertificateSettings>): CertificateRenewal {
  const { path, pem } = settings;
  const issued = typeof pem === "string" ? { pem, renewDays: getRenewDays(settings) } : undefined;
  return { path, remedy: "Run conn3x apply", issued };
}
