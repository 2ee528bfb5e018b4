/** @module Declares the claims of a certificate and of its private key, which several certificates can share. */
import {
  type Claim,
  type ClaimKey,
  claimMetadata,
  claimSettings,
  claimSharedFile,
  claimWholeFile,
  getPathKey,
  type Planned,
  type RealNames,
  requireOwnerAndGroup,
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
  const keyMetadata = { owner: settings.key_owner, group: settings.key_group, mode: settings.key_mode };
  const usedKeys = (["key_path", "ca_key_path"] as const).flatMap((setting) => {
    const path = settings[setting];
    const keys = typeof path === "string" ? listPrivateKeyNames(path, realNames) : [];
    return keys.map(
      (key): Claim => ({
        key,
        role: setting === "key_path" ? "creates-if-missing" : "needs",
        owns: setting === "key_path" ? "data" : undefined,
        value: "present",
        setting,
      }),
    );
  });
  return [
    ...usedKeys,
    ...claimSettings(getPathKey("certificate", settings.path, realNames), content),
    ...claimWholeFile(settings.path, "certificate", { followsLinks: false }),
    ...claimSharedFile(key_path, "key_path"),
    ...[...claimMetadata(key_path, keyMetadata, "file"), ...requireOwnerAndGroup(keyMetadata)].map(
      (claim) => ({ ...claim, setting: `key_${claim.setting}` }),
    ),
  ];
}
