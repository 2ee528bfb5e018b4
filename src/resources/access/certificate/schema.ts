/**
 * @module Settings of `conn3x_certificate`.
 */

import { isIP } from "node:net";
import {
  absolutePath,
  bool,
  driftList,
  each,
  entries,
  fileMode,
  hostPath,
  isSameSet,
  matching,
  newPrivateFile,
  number,
  oneOf,
  onRemove,
  parseMode,
  stepTriggers,
  string,
  stringList,
  stringMap,
  wholeNumber,
} from "../../framework/index.ts";

/** The supported fields of a certificate's subject, in the order in which they appear in the certificate. */
export const subjectFields = ["C", "ST", "L", "O", "OU", "emailAddress"];

/** The object identifier of each extended key usage (RFC 5280, section 4.2.1.12). */
export const usageIds: Readonly<Record<string, string>> = {
  server_auth: "1.3.6.1.5.5.7.3.1",
  client_auth: "1.3.6.1.5.5.7.3.2",
  code_signing: "1.3.6.1.5.5.7.3.3",
  email_protection: "1.3.6.1.5.5.7.3.4",
};

const ecdsa = (curve: string) => [
  "EC",
  "-pkeyopt",
  `ec_paramgen_curve:${curve}`,
  "-pkeyopt",
  "ec_param_enc:named_curve",
];
const rsa = (bits: number) => ["RSA", "-pkeyopt", `rsa_keygen_bits:${bits}`];

/** The arguments that follow `-algorithm` in openssl-genpkey(1), for each value of `key_algorithm`. */
export const keyAlgorithms: Readonly<Record<string, readonly string[]>> = {
  "ecdsa-p256": ecdsa("P-256"),
  "ecdsa-p384": ecdsa("P-384"),
  ed25519: ["ED25519"],
  "rsa-2048": rsa(2048),
  "rsa-3072": rsa(3072),
  "rsa-4096": rsa(4096),
};

/** The names of the settings that determine the contents of a certificate. */
export const contentSettings = [
  "key_path",
  "csr",
  "request",
  "ca_path",
  "common_name",
  "subject",
  "dns_names",
  "ip_addresses",
  "is_ca",
  "usages",
  "valid_days",
] as const;
export const keyFileSettings = ["key_owner", "key_group", "key_mode"] as const;

const validateChoice = (choices: readonly string[]) =>
  matching(new RegExp(`^(${choices.join("|")})$`), `one of ${choices.join(", ")}`);
const validateSubjectValue = matching(/^(?! )\P{Cc}{1,64}(?<! )$/u, "a single line of 1 to 64 characters");
const validateNameOrId = matching(/^[^:\n]+$/, "a name or a numeric ID");

export type CertificateSettings = typeof certificateSettings;

export const certificateSettings = {
  path: {
    ...absolutePath({ isFile: true }, { role: "managed", guarded: true, user: "key_owner" }),
    inheritsHostValue: true,
  } as const,
  key_path: string({
    optional: true,
    oneOf: "key",
    hostPath: [
      { role: "managed", guarded: true, user: "key_owner" },
      newPrivateFile("key_path", "key_owner", ({ key_mode }) => key_mode ?? "0600"),
    ],
    description:
      "The path of the private key on the host. The key is generated if it is missing, and an existing key is never replaced. Removing the step deletes a generated key only if `on_remove` is `delete` and no other `certificate` step uses the key.",
    check: hostPath,
  }),
  csr: string({
    optional: true,
    oneOf: "key",
    description:
      "A certificate signing request in PEM format, to be signed by the CA in `ca_path`. Use it instead of `key_path`. Only the public key of the request is used. The names and usages of the certificate come from this step.",
    check: (text) =>
      /-----BEGIN (NEW )?CERTIFICATE REQUEST-----/.test(text) && !text.includes("PRIVATE KEY")
        ? undefined
        : "must be a certificate signing request in PEM format",
  }),
  request: bool({
    optional: true,
    default: false,
    description:
      "Whether to write a certificate signing request (CSR) instead of a certificate. Defaults to `false`.",
  }),
  ca_path: string({
    hostPath: { role: "read", guarded: true, user: "key_owner" },
    optional: true,
    description:
      "The path to the signing CA's certificate on the host. If omitted, the certificate is self-signed.",
    check: hostPath,
  }),
  ca_key_path: string({
    hostPath: { role: "read", guarded: true, user: "key_owner" },
    optional: true,
    hostEffect: false,
    description: "The path to the CA's private key on the host.",
    check: hostPath,
  }),
  common_name: string({
    required: true,
    description: "The common name (CN) of the certificate's subject.",
    check: validateSubjectValue,
  }),
  subject: stringMap({
    optional: true,
    description: `Additional fields of the certificate's subject. The supported keys are ${subjectFields.map((name) => `\`${name}\``).join(", ")}.`,
    check: (fields, show) =>
      entries(validateChoice(subjectFields), validateSubjectValue)(fields, show) ??
      (/^[A-Z]{2}$/.test(fields.C ?? "XX")
        ? undefined
        : "must set the country field C to a two-letter uppercase country code"),
  }),
  dns_names: stringList({
    optional: true,
    description:
      "The host names that the certificate is valid for. Defaults to `common_name` if that is a host name and the certificate is not a CA, because TLS clients do not check the common name itself.",
    check: each((name, show) =>
      isIP(name) === 0
        ? matching(/^(\*\.)?[\w-]+(\.[\w-]+)*$/, "an ASCII host name")(name, show)
        : "is an IP address, which belongs in ip_addresses",
    ),
    equivalent: isSameSet,
  }),
  ip_addresses: stringList({
    optional: true,
    description:
      "The IPv4 and IPv6 addresses that the certificate is valid for. Defaults to `common_name` if that is an IP address and the certificate is not a CA.",
    check: each((address) =>
      isIP(address) === 0 || address.includes("%") ? "must be an IP address" : undefined,
    ),
    equivalent: isSameSet,
  }),
  is_ca: bool({
    optional: true,
    default: false,
    description:
      "Whether the certificate is a certificate authority (CA) that can sign other certificates. Defaults to `false`.",
  }),
  usages: stringList({
    optional: true,
    description: `The extended key usages of the certificate. The valid values are ${Object.keys(usageIds)
      .map((name) => `\`${name}\``)
      .join(", ")}. Defaults to \`server_auth\` and \`client_auth\`, or to an empty list for a CA.`,
    check: each(validateChoice(Object.keys(usageIds))),
    equivalent: isSameSet,
  }),
  valid_days: number({
    optional: true,
    description:
      "The lifetime of the certificate in days. If omitted, a new certificate is valid for 365 days, and a new CA for 3650 days.",
    check: (days, show) =>
      wholeNumber(1)(days, show) ?? (days > 365_000 ? "must be at most 365000" : undefined),
  }),
  renew_days: number({
    optional: true,
    hostEffect: false,
    description:
      "The number of days before expiry at which the certificate is reissued, measured by the host's clock. Defaults to one third of `valid_days`.",
    check: wholeNumber(0),
  }),
  key_algorithm: oneOf(Object.keys(keyAlgorithms), {
    optional: true,
    hostEffect: false,
    description:
      "The algorithm for a newly generated key: `ecdsa-p256` (default), `ecdsa-p384`, `ed25519`, `rsa-2048`, `rsa-3072` or `rsa-4096`.",
  }),
  key_owner: string({
    optional: true,
    description:
      "The owner of the private key file. If omitted, a new key file belongs to the effective user.",
    check: validateNameOrId,
  }),
  key_group: string({
    optional: true,
    description: "The group of the private key file.",
    check: validateNameOrId,
  }),
  key_mode: string({
    optional: true,
    description:
      "The permissions of the private key file, in octal or as a symbolic mode such as `u=rw,g=r,o=`. If omitted, a new key file is created with mode `0600`.",
    check: (mode, show) =>
      fileMode("0600").check!(mode, show) ??
      ((parseMode(mode) & 0o7400) === 0o400
        ? undefined
        : 'must let the owner read the key and have no set-ID or sticky bit, such as "0640"'),
  }),
  triggers: {
    ...stepTriggers,
    description:
      "Values that cause the certificate to be checked again in the same run when they change, such as `{ ca = step.authority.revision }`. Otherwise, a new CA reissues this certificate only in the next run.",
  },
  pem: string({
    computed: true,
    observed: true,
    description: "The certificate or signing request in PEM format.",
  }),
  not_after: string({
    computed: true,
    observed: true,
    description:
      "The time at which the certificate expires, in RFC 3339 format. It is null for a signing request.",
  }),
  key_sha256: string({
    computed: true,
    observed: true,
    description:
      "The SHA-256 checksum of the private key file, which is used to detect a replaced key. It is null if `csr` is set.",
  }),
  differing: driftList(
    ["path"],
    "The reasons why the certificate must be reissued, and any drift in the owner or mode of the key file.",
  ),
  on_remove: onRemove,
};
