/**
 * @module `conn3x_certificate`: an X.509 certificate or signing request, with its private key.
 *
 * Faults of `community.crypto`, OpenTofu's `tls` provider and their like that it avoids (test/e2e/software/certificate.test.ts):
 * private keys in the state; a certificate that expires unnoticed, or is issued again on every run; a key that is regenerated
 * because it could not be read; certificates that outlive a replaced key or authority; a request that makes itself an authority.
 *
 * Reported in ansible-collections/community.crypto#400, saltstack/salt#50680.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Script } from "../../../host/shell/script.ts";
import type { ResourceDiff } from "../../../revision/resource-diff.ts";
import type { Plain, PlainObject } from "../../../values/plain.ts";
import { Unknown } from "../../../values/value.ts";
import { changesAny, driftDetails } from "../../framework/drift-list.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, obstacle } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { removeFileAt } from "../../framework/paths/remove-file.ts";
import { importPath, metadataChange, namedOwners, pathId, setting } from "../../framework/paths/settings.ts";
import { refuseSquatted } from "../../framework/paths/squatted.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { missingProgram } from "../../framework/programs.ts";
import { type CertificateFacts, type CertificateSubject, certificateFacts, publicKey } from "./facts.ts";
import { generateKey, issue, keyFileOf, rewriteKey } from "./issue.ts";
import { validDaysOf } from "./profile.ts";
import { expiryOf, parseCertificate, reasonsToIssue } from "./reasons.ts";
import { certificateSchema, contentSettings, keyFileSettings } from "./schema.ts";

export const certificateKind: StepKind<CertificateFacts, CertificateSubject> = {
  role: "step",
  name: "certificate",
  type: "conn3x_certificate",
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
    common_name = "shop.example.com"
    ca_path     = step.authority.path
    ca_key_path = step.authority.key_path
    valid_days  = 90
    triggers    = { ca = step.authority.revision }
  }
}`,
  schema: certificateSchema,
  id: pathId,
  shown: {
    details: driftDetails("differing"),
    drift: ({ differing }) => (needsIssuing(differing) ? "is issued again" : undefined),
  },
  imported: importPath,
  check: checkCertificate,
  facts: certificateFacts,
  closer: publicKey,
  isOurs: ({ pem }) => pem !== undefined,
  observe: observeCertificate,
  plan: planCertificate,
  needs: (object) =>
    namedOwners(keyFileOf(object)).map((need) => ({ ...need, attribute: `key_${need.attribute}` })),
  asFound: ["path"],
  // Two steps with one key must not both generate it.
  exclusive: (object) => String(object.key_path ?? object.path),
  makesHolder: (found) => found.state === "present" && found.facts.key === undefined,
  dataLoss: { location: "a generated key file", onRemoval: ({ key_path: key }) => typeof key === "string" },
  ...guarded<CertificateFacts>({
    noun: "certificate",
    obstacles,
    operate: operateCertificate,
    remove: removeCertificate,
  }),
};

function checkCertificate(config: PlainObject): readonly Diagnostic[] {
  const isSet = (name: string) => typeof config[name] === "string";
  const isUnset = (name: string) => config[name] === null;
  const { renew_days: renewDays } = config;
  const rules: readonly (readonly [broken: boolean, setting: string, detail: string])[] = [
    [isUnset("key_path") && isUnset("csr"), "key_path", "A certificate needs key_path or csr."],
    [isSet("key_path") && config.key_path === config.path, "key_path", "The key needs a file of its own."],
    [
      isSet("ca_path") && config.ca_path === config.path,
      "ca_path",
      "Leave ca_path out for a self-signed certificate.",
    ],
    [isSet("ca_key_path") && isUnset("ca_path"), "ca_path", "ca_key_path goes with ca_path."],
    [
      isSet("ca_path") && isUnset("ca_key_path"),
      "ca_key_path",
      "Signing needs the authority's key: set ca_key_path.",
    ],
    [
      isSet("csr") && isUnset("ca_path"),
      "csr",
      "A request is signed by an authority: set ca_path and ca_key_path.",
    ],
    [
      config.request === true && isSet("ca_path"),
      "request",
      "A request has no authority: leave ca_path out.",
    ],
    [
      typeof renewDays === "number" && !(config.is_ca instanceof Unknown) && renewDays >= validDaysOf(config),
      "renew_days",
      "renew_days must be less than valid_days, or every run would issue a new certificate.",
    ],
  ];
  return rules.flatMap(([broken, name, detail]) =>
    broken ? [obstacle(name, "conflicting-settings", "Settings do not fit together", detail)] : [],
  );
}

const wrongKeyFile = "the key's file has another owner or mode";

const needsIssuing = (differing: Plain | undefined): boolean =>
  stringsOf(differing).some((reason) => reason !== wrongKeyFile);

const hasWrongKeyFile = ({ key }: CertificateFacts, object: PlainObject): boolean =>
  key !== undefined && metadataChange(keyFileOf(object), key) !== undefined;

function observeCertificate(facts: CertificateFacts, object: PlainObject): PlainObject {
  const certificate = parseCertificate(facts.pem);
  // An import has no settings yet.
  const reasons = object.key_path === null && object.csr === null ? [] : reasonsToIssue(facts, object);
  return {
    ...object,
    common_name: object.common_name ?? String(certificate?.toLegacyObject().subject?.CN ?? ""),
    pem: facts.pem ?? null,
    not_after: certificate === undefined ? null : expiryOf(certificate),
    key_sha256: facts.key?.sha256 ?? null,
    differing: [...reasons, ...(hasWrongKeyFile(facts, object) ? [wrongKeyFile] : [])],
  };
}

/** An apply issues only where the plan has left `pem` unknown: other steps may have been planned with the old one. */
function planCertificate(diff: ResourceDiff): void {
  const isEdited = changesAny(diff, [...contentSettings, "renew_days", "triggers"]);
  if (!isEdited && !changesAny(diff, keyFileSettings) && diff.isTheirs("path")) return;
  diff.setNew("differing", []);
  if (isEdited || needsIssuing(diff.prior("differing")))
    for (const name of ["pem", "not_after", "key_sha256"]) diff.setNewComputed(name);
}

function obstacles({ path, ca_path: ca }: PlainObject, facts: CertificateFacts): readonly Diagnostic[] {
  if (!facts.hasOpenssl) return [missingProgram("path", "openssl")];
  if (facts.holdsKey)
    return [
      obstacle(
        "path",
        "file-contains-private-key",
        "File holds a private key",
        `${String(path)} is not overwritten. Choose another path for the certificate.`,
      ),
    ];
  if (typeof ca !== "string") return [];
  const authority = parseCertificate(facts.authorityPem);
  const refuse = (why: string) => [
    obstacle(
      "ca_path",
      "invalid-certificate-authority",
      "Authority cannot sign",
      `On the host, ${ca} ${why}.`,
    ),
  ];
  if (authority === undefined) return refuse("is missing, or is no certificate in PEM");
  if (!authority.ca) return refuse("is not the certificate of an authority: it needs is_ca = true");
  return Date.parse(authority.validTo) < facts.now ? refuse(`expired at ${expiryOf(authority)}`) : [];
}

const run = (purpose: string, script: Script): Operation => ({ do: "script", script, purpose, own: true });

function operateCertificate(want: PlainObject, facts: CertificateFacts): readonly Operation[] {
  const [path, keyPath] = [String(want.path), String(want.key_path)];
  const owner = setting(want, "key_owner");
  const squatted =
    refuseSquatted(keyPath, facts.key, owner, "key_owner") ??
    refuseSquatted(path, facts.file, owner, "key_owner");
  if (squatted !== undefined) return [squatted];
  const adjust = hasWrongKeyFile(facts, want)
    ? [run(`set owner and mode of ${keyPath}`, rewriteKey(want))]
    : [];
  // What a request says is not read back: it is written whenever it may differ.
  if (want.pem !== null || (want.request !== true && reasonsToIssue(facts, want).length === 0)) return adjust;
  const generate =
    want.key_path !== null && facts.key === undefined
      ? [run(`generate the key ${keyPath}`, generateKey(want))]
      : [];
  return [...adjust, ...generate, run(`issue ${path}`, issue(want, facts.authorityPem))];
}

function removeCertificate(
  prior: PlainObject,
  facts: CertificateFacts,
  keyMade = false,
): readonly Operation[] {
  const { pem, holdsKey, key } = facts;
  const removesKey =
    prior.on_remove === "delete" && keyMade && key !== undefined && key.sha256 === prior.key_sha256;
  const paths = [
    ...(pem === undefined || holdsKey ? [] : [prior.path]),
    ...(removesKey ? [prior.key_path] : []),
  ].map(String);
  return paths.map((path) => ({
    do: "script",
    script: removeFileAt(path, { follow: false }),
    purpose: `remove ${path}`,
    own: false,
  }));
}
