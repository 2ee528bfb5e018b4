/** @module Declares the claims of a certificate and of its private key, which several certificates can share. */
import {
  type Claim,
  claimSettings,
  getPathKey,
  type Planned,
  type RealNames,
} from "../../framework/index.ts";
import type { CertificateSettings } from "./schema.ts";

/** Returns the claims of a `certificate` step. */
export function claimCertificate(
  settings: Planned<CertificateSettings>,
  realNames: RealNames | undefined,
): readonly Claim[] {
  const { key_path, csr, request, ca_path, common_name, subject, dns_names, ip_addresses, is_ca, usages } =
    settings;
  const content = {
    key_path,
    csr,
    request,
    ca_path,
    common_name,
    subject,
    dns_names,
    ip_addresses,
    is_ca,
    usages,
  };
  const keyMetadata = {
    key_owner: settings.key_owner ?? undefined,
    key_group: settings.key_group ?? undefined,
    key_mode: typeof settings.key_mode === "string" ? Number.parseInt(settings.key_mode, 8) : undefined,
  };
  return [
    ...claimSettings(getPathKey("certificate", settings.path, realNames), content),
    ...(typeof key_path === "string"
      ? claimSettings(getPathKey("private key", key_path, realNames), keyMetadata)
      : []),
  ];
}
