/**
 * @module Settings of `conn3x_certificate`.
 */

import { isIP } from "node:net";
import {
  absolutePath,
  ambiguousModeProblem,
  bool,
  driftList,
  each,
  entries,
  hostPath,
  matching,
  number,
  oneOf,
  onRemove,
  sameSet,
  stepTriggers,
  string,
  stringList,
  stringMap,
  wholeNumber,
} from "../../framework/index.ts";

/** In the order in which a subject has them. */
export const subjectFields = ["C", "ST", "L", "O", "OU", "emailAddress"];

/** RFC 5280, section 4.2.1.12. */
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

/** What follows `-algorithm` in openssl-genpkey(1). */
export const keyAlgorithms: Readonly<Record<string, readonly string[]>> = {
  "ecdsa-p256": ecdsa("P-256"),
  "ecdsa-p384": ecdsa("P-384"),
  ed25519: ["ED25519"],
  "rsa-2048": rsa(2048),
  "rsa-3072": rsa(3072),
  "rsa-4096": rsa(4096),
};

/** The settings that decide what a certificate says. */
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

const among = (words: readonly string[]) =>
  matching(new RegExp(`^(${words.join("|")})$`), `one of ${words.join(", ")}`);
const subjectText = matching(/^(?! )\P{Cc}{1,64}(?<! )$/u, "1 to 64 characters in one line");
const principal = matching(/^[^:\n]+$/, "a name or a number");

export type CertificateSettings = typeof certificateSettings;

export const certificateSettings = {
  path: { ...absolutePath(() => ({ what: "file", followsLinks: false })), inheritsHostValue: true } as const,
  key_path: string({
    optional: true,
    oneOf: "key",
    occupies: () => ({ what: "file", followsLinks: true }),
    description:
      "Path of the private key. It is generated if it is missing, and never replaced. Removing the step deletes a generated key only if `on_remove` is `delete`.",
    check: hostPath,
  }),
  csr: string({
    optional: true,
    oneOf: "key",
    description:
      "Instead of `key_path`: a signing request in PEM, to be signed by `ca_path`. Only its public key is used: names and rights come from this step.",
    check: (text) =>
      /-----BEGIN (NEW )?CERTIFICATE REQUEST-----/.test(text) && !text.includes("PRIVATE KEY")
        ? undefined
        : "must be a certificate request in PEM",
  }),
  request: bool({
    optional: true,
    default: false,
    description: "True writes a signing request (CSR) instead of a certificate. Default false.",
  }),
  ca_path: string({
    optional: true,
    description: "Path on the host of the certificate of the authority that signs. Unset: self-signed.",
    check: hostPath,
  }),
  ca_key_path: string({
    optional: true,
    hostEffect: false,
    description:
      "Path on the host of that authority's private key. Nothing is signed if anyone but root, the effective user, `key_owner` and system accounts can modify it or `ca_path`.",
    check: hostPath,
  }),
  common_name: string({ required: true, description: "The subject's common name.", check: subjectText }),
  subject: stringMap({
    optional: true,
    description: `Further fields of the subject: ${subjectFields.map((name) => `\`${name}\``).join(", ")}.`,
    check: (fields, show) =>
      entries(among(subjectFields), subjectText)(fields, show) ??
      (/^[A-Z]{2}$/.test(fields.C ?? "XX") ? undefined : "must have a country code of two capitals as C"),
  }),
  dns_names: stringList({
    optional: true,
    description:
      "Host names that it is valid for. Default: `common_name`, if that is one and this is no authority: clients ignore the common name itself.",
    check: each((name, show) =>
      isIP(name) === 0
        ? matching(/^(\*\.)?[\w-]+(\.[\w-]+)*$/, "a host name in ASCII")(name, show)
        : "is an address, and belongs into ip_addresses",
    ),
    equivalent: sameSet,
  }),
  ip_addresses: stringList({
    optional: true,
    description: "IPv4 and IPv6 addresses that it is valid for. Default: `common_name`, if that is one.",
    check: each((address) =>
      isIP(address) === 0 || address.includes("%") ? "must be an IP address" : undefined,
    ),
    equivalent: sameSet,
  }),
  is_ca: bool({
    optional: true,
    default: false,
    description: "Whether it may sign other certificates. Default false.",
  }),
  usages: stringList({
    optional: true,
    description: `Extended key usages: ${Object.keys(usageIds)
      .map((name) => `\`${name}\``)
      .join(", ")}. Default: the first two, and none for an authority.`,
    check: each(among(Object.keys(usageIds))),
    equivalent: sameSet,
  }),
  valid_days: number({
    optional: true,
    description: "Its lifetime in days. Unset: a new one gets 365, an authority 3650.",
    check: (days, show) =>
      wholeNumber(1)(days, show) ?? (days > 365_000 ? "must be at most 365000" : undefined),
  }),
  renew_days: number({
    optional: true,
    hostEffect: false,
    description:
      "It is issued again when fewer days than these are left, by the host's clock. Default: a third of `valid_days`.",
    check: wholeNumber(0),
  }),
  key_algorithm: oneOf(Object.keys(keyAlgorithms), {
    optional: true,
    hostEffect: false,
    description:
      "Of a key that is generated: `ecdsa-p256` (default), `ecdsa-p384`, `ed25519`, `rsa-2048`, `rsa-3072` or `rsa-4096`.",
  }),
  key_owner: string({
    optional: true,
    description: "Owner of the key's file. Unset: a new one belongs to the acting user.",
    check: principal,
  }),
  key_group: string({ optional: true, description: "Group of the key's file.", check: principal }),
  key_mode: string({
    optional: true,
    description: "Permission bits of the key's file. Unset: a new one gets `0600`.",
    check: (mode, show) =>
      ambiguousModeProblem(mode, show) ??
      matching(/^0?[4-7][0-7]{2}$/, 'octal permission bits such as "0640"')(mode, show),
  }),
  triggers: {
    ...stepTriggers,
    description:
      "Values whose change has it checked again in the same run: `{ ca = step.authority.revision }`. Without them, an authority that a run replaces is drift in the next plan.",
  },
  pem: string({ computed: true, observed: true, description: "The certificate or request in PEM." }),
  not_after: string({
    computed: true,
    observed: true,
    description: "When it expires, in RFC 3339; null for a request.",
  }),
  key_sha256: string({
    computed: true,
    observed: true,
    description: "SHA-256 of the key's file, by which a replaced key is noticed; null with `csr`.",
  }),
  differing: driftList(["path"], "Why it has to be issued again, or what is wrong with the key's file."),
  on_remove: onRemove,
};
