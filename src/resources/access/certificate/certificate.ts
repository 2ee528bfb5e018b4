/**
 * @module The `conn3x_certificate` kind, which manages an X.509 certificate or signing request and its private key.
 *
 * It avoids these bugs of `community.crypto`, OpenTofu's `tls` provider and similar tools (see
 * test/e2e/software/certificate.test.ts):
 * - Private keys are stored in the state.
 * - A certificate expires unnoticed, or is reissued on every run.
 * - A key is regenerated because it could not be read.
 * - A certificate is kept after its key or its certificate authority (CA) has been replaced.
 * - A signing request can obtain a CA certificate by including the CA extension.
 *
 * See ansible-collections/community.crypto#400, saltstack/salt#50680.
 */

import { posix } from "node:path";
import type { Key, Planned } from "../../framework/index.ts";
import {
  type ApplyRequest,
  asRefusal,
  claimIfMissing,
  type DeleteRequest,
  type Desired,
  type Displayed,
  defineStep,
  definiteValue,
  describeEach,
  errorAt,
  foreignContentMarker,
  getPrivateFileRequirement,
  hasAnyChange,
  includesKey,
  isCreated,
  knownStrings,
  lines,
  listOldValues,
  listRevertedDrift,
  type ModifyRequest,
  missingProgramError,
  needTrustedPath,
  normalizeSlashes,
  type Operation,
  type PartialValues,
  type PreconditionRequest,
  type Problems,
  pathId,
  pathImport,
  planMetadataChange,
  type ReadRequest,
  refuseSharedPath,
  refuseSquatted,
  removeFileAt,
  reportReadFailure,
  type Script,
  type ScriptOperation,
  type Stored,
  Unknown,
  type ValidateRequest,
  warnAboutSecretOwner,
} from "../../framework/index.ts";
import { claimCertificate, listPrivateKeyNames } from "./claims.ts";
import { getValidDays } from "./desired-fields.ts";
import { type CertificateFacts, certificateFacts, publicKeyFollowUp } from "./facts.ts";
import {
  buildIssueScript,
  generateKey,
  getKeyFileMetadata,
  hasDefaultOwnership,
  rewriteKey,
} from "./issue-certificate.ts";
import { formatExpiry, listReissueReasons, parseCertificate } from "./reissue-reasons.ts";
import { describeRenewal } from "./renewal.ts";
import { type CertificateSettings, certificateSettings, contentSettings, keyFileSettings } from "./schema.ts";

export const certificateKind = defineStep({
  name: "certificate",
  description:
    "Manages an X.509 certificate, which is created with `openssl` on the host. It can be a self-signed certificate, a private certificate authority (CA), a certificate signed by such a CA, or a certificate signing request (CSR). The private key is generated on the host and never leaves it. A certificate that is about to expire, or that no longer matches its settings, key or CA, is reported as drift and reissued with the same key. To use one CA for many hosts, create a CSR on each with `request = true`, pass its `pem` as the `csr` of a step on the CA's host, and write the result back with a `file` step.",
  example: `step "authority" {
  certificate {
    path        = "/etc/ssl/shop/ca.crt"
    key_path    = "/etc/ssl/shop/ca.key"
    common_name = "Shop CA"
    is_ca       = true
  }
}

step "server" {
  certificate {
    path        = "/etc/ssl/shop/server.crt"
    key_path    = "/etc/ssl/shop/server.key"
    common_name = "shop.example.org"
    ca_path     = step.authority.path
    ca_key_path = step.authority.key_path
    valid_days  = 90
    triggers    = { ca = step.authority.revision }
  }
}`,
  settings: certificateSettings,
  validate: checkSettings,
  occupies: {
    id: pathId,
    // Steps that share a private key run one at a time, so that the key is only generated once.
    lock: ({ settings }) => definiteValue(settings.key_path) ?? settings.path,
    reach: "paths",
    claims: ({ settings, realNames, facts }) => [
      ...claimCertificate(settings, realNames),
      claimIfMissing(getGeneratedKey(settings), facts && facts.key !== undefined, "key_path"),
    ],
    renewals: ({ settings }) => [describeRenewal(settings)],
  },
  read: {
    query: certificateFacts,
    followUp: publicKeyFollowUp,
    exists: ({ facts }) => facts.pem !== undefined,
    values: readValues,
    differences: {
      differing: ({ found }) =>
        describeEach(
          found.differing,
          (reason) => `The certificate is out of date: ${reason}.`,
          "The certificate is out of date.",
        ),
      pem: () => [{ text: "The content of the certificate file has changed." }],
      not_after: ({ expected, found }) =>
        typeof found.not_after === "string" && typeof expected.not_after === "string"
          ? [{ text: `The certificate expires at ${found.not_after} instead of ${expected.not_after}.` }]
          : [],
      key_sha256: () => [{ text: "The private key file has changed." }],
    },
    onFailure: reportReadFailure("certificate"),
  },
  preconditions: checkCanIssue,
  plan: {
    modify: planCertificate,
    check: ({ planned, prior, facts, context }) =>
      prior?.key_path === planned.key_path || planned.key_owner !== null
        ? []
        : warnAboutSecretOwner(String(planned.key_path), facts.key, "key_owner", context),
    sideEffects: ({ changes }) => ({
      text: listOldValues(changes, "key_path").map((path) => `keeps ${path}, the previous private key`),
    }),
  },
  publicSettings: { names: ["common_name", "subject", "dns_names"], place: "the certificate" },
  apply: applyCertificate,
  delete: removeCertificate,
  removal: {
    dataLoss: { location: "a generated key file", onDelete: ({ prior }) => prior.key_path !== null },
    describe: (request) =>
      isCreated(request.ownership, getGeneratedKey(request.prior)) &&
      request.facts.key !== undefined &&
      !deletesKey(request)
        ? [`keeps ${request.prior.key_path}, the private key that Conn3x generated`]
        : [],
  },
  import: pathImport,
  display: {
    details: ({ before, after }) => listRevertedDrift(before.differing, after.differing),
    drift: ({ settings }) => (needsIssuing(settings.differing) ? "is reissued" : undefined),
  },
});

function checkSettings({ config }: ValidateRequest<CertificateSettings>): Problems {
  // A value that is unknown until apply counts as neither set nor unset.
  const isSet = (name: keyof CertificateSettings) => typeof config[name] === "string";
  const isUnset = (name: keyof CertificateSettings) => config[name] === null;
  const { renew_days, valid_days, is_ca } = config;
  const isLifetimeKnown = !(valid_days instanceof Unknown || is_ca instanceof Unknown);
  const rules: readonly (readonly [broken: boolean, setting: keyof CertificateSettings, detail: string])[] = [
    [
      isUnset("key_path") && isUnset("csr"),
      "key_path",
      'A certificate requires either "key_path" or "csr". Set one of them.',
    ],
    [
      isSet("key_path") && config.key_path === config.path,
      "key_path",
      'The private key must be in a separate file. Set "key_path" to a different file than "path".',
    ],
    [
      isSet("ca_path") && config.ca_path === config.path,
      "ca_path",
      'The settings "ca_path" and "path" refer to the same file. For a self-signed certificate, remove "ca_path".',
    ],
    [
      isSet("ca_key_path") && isUnset("ca_path"),
      "ca_path",
      'The setting "ca_key_path" requires "ca_path". Set both or neither.',
    ],
    [
      isSet("ca_path") && isUnset("ca_key_path"),
      "ca_key_path",
      'Signing requires the private key of the certificate authority. Set "ca_key_path".',
    ],
    [
      isSet("csr") && isUnset("ca_path"),
      "csr",
      'The request in "csr" must be signed by a certificate authority. Set "ca_path" and "ca_key_path".',
    ],
    [
      config.request === true && isSet("ca_path"),
      "request",
      'This step creates a signing request instead of a certificate, so it cannot use a certificate authority. Remove "ca_path", or remove request = true.',
    ],
    [
      typeof renew_days === "number" && isLifetimeKnown && renew_days >= getValidDays({ valid_days, is_ca }),
      "renew_days",
      'The setting "renew_days" must be less than "valid_days". Otherwise every run would issue a new certificate.',
    ],
  ];
  return rules.flatMap(([broken, name, detail]) =>
    broken ? [errorAt(name, "conflicting-settings", "Conflicting settings", detail)] : [],
  );
}

/**
 * The drift message for a private key file with the wrong owner or mode. This is the only type of drift that does not
 * cause the certificate to be reissued. Do not reword the message: it is stored in the state, and a plan without a
 * refresh would reissue the certificate if the stored text no longer matched.
 */
const keyFileDriftReason = "the key's file has another owner or mode";

const needsIssuing = (differing: Displayed<CertificateSettings>["differing"]): boolean =>
  knownStrings(differing).some((reason) => reason !== keyFileDriftReason);

const hasKeyFileDrift = ({ key }: CertificateFacts, settings: Stored<CertificateSettings>): boolean =>
  key !== undefined && planMetadataChange(getKeyFileMetadata(settings), key) !== undefined;

function readValues({
  facts,
  settings,
}: ReadRequest<CertificateSettings, CertificateFacts>): PartialValues<CertificateSettings> {
  const certificate = parseCertificate(facts.pem);
  // During an import, there are no settings to compare the certificate with.
  const reasons =
    settings.key_path === null && settings.csr === null ? [] : listReissueReasons(facts, settings);
  return {
    common_name: settings.common_name ?? String(certificate?.toLegacyObject().subject?.CN ?? ""),
    pem: facts.pem ?? null,
    not_after: certificate === undefined ? null : formatExpiry(certificate),
    key_sha256: facts.key?.sha256 ?? null,
    differing: [...reasons, ...(hasKeyFileDrift(facts, settings) ? [keyFileDriftReason] : [])],
  };
}

/**
 * Marks `pem` as "known after apply" if the certificate may have to be reissued. If the plan shows a known `pem`, the
 * apply never reissues the certificate, because dependent steps may have been planned with that value.
 */
function planCertificate({ diff }: ModifyRequest<CertificateSettings>): void {
  const isEdited = hasAnyChange(diff, [...contentSettings, "renew_days", "triggers"]);
  if (!isEdited && !hasAnyChange(diff, keyFileSettings) && diff.isIgnored("path")) return;
  diff.setNew("differing", []);
  if (isEdited || needsIssuing(diff.prior("differing")))
    for (const name of ["pem", "not_after", "key_sha256"] as const) diff.setNewComputed(name);
}

function checkCanIssue({
  planned: { path, ca_path: ca },
  facts,
}: PreconditionRequest<CertificateSettings, CertificateFacts>): Problems {
  if (!facts.hasOpenssl) return [missingProgramError("path", "openssl")];
  if (facts.holdsKey)
    return [
      errorAt(
        "path",
        "file-contains-private-key",
        "File contains a private key",
        `The file ${path} contains a private key, so Conn3x will not overwrite it. Choose another path for the certificate.`,
      ),
    ];
  if (typeof ca !== "string") return [];
  const authority = parseCertificate(facts.authorityPem);
  const refuse = (reason: string) => [
    errorAt(
      "ca_path",
      "invalid-certificate-authority",
      "Invalid certificate authority",
      `The CA certificate ${ca} on the host ${reason}.`,
    ),
  ];
  if (authority === undefined)
    return refuse("is missing or is not a PEM certificate. Create it in an earlier step");
  if (!authority.ca) return refuse("is not allowed to sign other certificates. Issue it with is_ca = true");
  return Date.parse(authority.validTo) < facts.now
    ? refuse(`expired at ${formatExpiry(authority)}. Renew it in an earlier step`)
    : [];
}

const toScriptOperation = (purpose: string, script: Script): ScriptOperation => ({
  do: "script",
  script,
  purpose,
  dedicatedChannel: true,
});

function applyCertificate({
  desired,
  facts,
}: ApplyRequest<CertificateSettings, CertificateFacts>): readonly Operation[] {
  const { path, key_path: keyPath } = desired;
  const owner = desired.key_owner ?? undefined;
  const squatted = keyPath !== null && refuseSquatted(keyPath, facts.key, owner);
  if (squatted) return [squatted];
  const adjust =
    keyPath !== null && hasKeyFileDrift(facts, desired)
      ? [toScriptOperation(`set the owner and mode of ${keyPath}`, rewriteKey(desired, keyPath))]
      : [];
  // The fields of an existing signing request (CSR) are not compared with the configuration. Instead, the CSR is
  // regenerated whenever the plan showed `pem` as "known after apply".
  if (desired.pem !== null || (!desired.request && listReissueReasons(facts, desired).length === 0))
    return adjust;
  const needs = getKeyRequirement(desired, facts);
  if (needs && facts.key?.hidden) return [asRefusal(needs.error)];
  const generate =
    keyPath !== null && facts.key === undefined
      ? [toScriptOperation(`generate the private key ${keyPath}`, generateKey(desired, keyPath))]
      : [];
  return [
    ...adjust,
    ...generate,
    {
      ...toScriptOperation(
        `issue ${path}`,
        withCopyOfOtherContent(facts, buildIssueScript(desired, facts.authorityPem)),
      ),
      needs,
    },
  ];
}

/** Has a script copy the certificate file first if it has other content, which is no drift. */
const withCopyOfOtherContent = ({ hasOtherContent }: CertificateFacts, change: Script): Script =>
  hasOtherContent ? lines([foreignContentMarker, change]) : change;

/** Returns the condition under which the private key can be generated and read, if there is one. */
function getKeyRequirement(
  desired: Desired<CertificateSettings>,
  { key }: CertificateFacts,
): ScriptOperation["needs"] {
  const { key_path: keyPath } = desired;
  if (keyPath === null) return undefined;
  const remedy =
    key === undefined
      ? "Set key_owner to the owner of the directory, or choose another key_path."
      : "A key in a user's directory must belong to that user. Check the key and change its owner manually, or choose another key_path.";
  const refusal = refuseSharedPath(
    "Cannot use the private key",
    `${keyPath} could be replaced with another key, because ${key?.writers?.reason ?? "other users can change its directory"}. ${remedy}`,
  );
  if (key !== undefined) return getPrivateFileRequirement(keyPath, key, refusal);
  return hasDefaultOwnership(desired) ? needTrustedPath(posix.dirname(keyPath), refusal) : undefined;
}

/**
 * Checks whether a removal deletes the private key. It does only if `on_remove` is `delete`, Conn3x generated the key
 * itself, and the key has not changed since.
 */
const deletesKey = ({
  prior,
  facts: { key },
  ownership,
}: Pick<DeleteRequest<CertificateSettings, CertificateFacts>, "prior" | "facts" | "ownership">): boolean =>
  prior.on_remove === "delete" &&
  isCreated(ownership, getGeneratedKey(prior)) &&
  key !== undefined &&
  key.sha256 === prior.key_sha256;

function removeCertificate(
  request: DeleteRequest<CertificateSettings, CertificateFacts>,
): readonly Operation[] {
  const {
    prior,
    facts: { pem, holdsKey },
    realNames,
    ownership,
  } = request;
  const isShared = (path: string) =>
    listPrivateKeyNames(path, realNames).some((key) => includesKey(ownership.kept, key));
  const paths = [
    ...(pem === undefined || holdsKey ? [] : [prior.path]),
    ...(deletesKey(request) && prior.key_path !== null && !isShared(prior.key_path) ? [prior.key_path] : []),
  ];
  return paths.map((path) => {
    const removal = removeFileAt(path, { follow: false });
    return {
      do: "script",
      script: path === prior.path ? withCopyOfOtherContent(request.facts, removal) : removal,
      purpose: `remove ${path}`,
      dedicatedChannel: false,
    };
  });
}

/** The record of a generated key is not shared with other certificates, because they may still need the key. */
const getGeneratedKey = ({
  path,
  key_path,
}: Pick<Planned<CertificateSettings>, "path" | "key_path">): Key => [
  `certificate:${normalizeSlashes(path)}`,
  `generated key:${String(key_path)}`,
];
