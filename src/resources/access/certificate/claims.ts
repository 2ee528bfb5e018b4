/** @module Declares the claims of a certificate and of its private key, which several certificates can share. */
import {
  type Claim,
  type ClaimKey,
  claimSettings,
  getPathKey,
  type Planned,
  type RealNames,
} from "../../framework/index.ts";
import type { CertificateSettings } from "./schema.ts";

/**
 * Returns the claim keys of a private key under its configured and its resolved path. Both are needed, because the path in
 * `ca_key_path` is not resolved.
 */
export const listPrivateKeyNames = (path: string, realNames: RealNames | undefined): readonly ClaimKey[] => [
  getPathKey("private key", path, undefined),
  ...(realNames?.[path] === undefined ? [] : [getPathKey("private key", path, realNames)]),
];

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
  const usedKeys = (["key_path", "ca_key_path"] as const).flatMap((setting) => {
    const path = settings[setting];
    const keys = typeof path === "string" ? listPrivateKeyNames(path, realNames) : [];
    return keys.map((key) => ({ key, value: "present", setting }));
  });
  return [
    ...usedKeys,
    ...claimSettings(getPathKey("certificate", settings.path, realNames), content),
    ...(typeof key_path === "string"
      ? claimSettings(getPathKey("private key", key_path, realNames), keyMetadata)
      : []),
  ];
}
