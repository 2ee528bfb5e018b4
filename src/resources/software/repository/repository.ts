/**
 * @module Defines `conn3x_repository`, which manages a package repository and its signing key.
 *
 * It avoids these bugs of `apt_repository`, `apt_key`, `yum_repository` and similar tools
 * (gantsign/ansible-role-visual-studio-code#263; see test/e2e/software/repository.test.ts):
 * - An invalid repository stays configured and breaks every later update.
 * - Editing a repository adds a second entry.
 * - apt fails with "Conflicting values set for option Signed-By".
 * - A binary key is stored in a file with the extension `.asc`.
 * - A package from the new repository is not found, because the package lists count as current.
 */

import type { Key } from "../../framework/index.ts";
import {
  type ApplyRequest,
  availablePackages,
  type Claim,
  claimIfMissing,
  claimSettings,
  claimWholeFile,
  computeSha256,
  defineStep,
  definiteValue,
  errorAt,
  hasAnyChange,
  hasUnknown,
  isCreated,
  knownStrings,
  type ModifyRequest,
  nameImport,
  type Operation,
  type PartialValues,
  type Planned,
  type Problems,
  planRenderedText,
  reachConfiguration,
  reportReadFailure,
  type Stored,
  type ValidateRequest,
} from "../../framework/index.ts";
import { type RepositoryFacts, repositoryFacts } from "./facts.ts";
import { formats, hasKey, isFlatSuite } from "./formats.ts";
import { parseDefinition } from "./parse-definition.ts";
import { definitionSettings, keySettings, type RepositorySettings, repositorySettings } from "./schema.ts";
import { listAcceptedFields, vendorChangeQuery, warnOfVendorChange } from "./vendor-change.ts";
import { deleteRepository, writeRepository } from "./write.ts";

const placeholders = { name: "{name}", key_name: "{key_name}" };

const pathPatterns = new Set(
  [...formats.values()].flatMap((format) => [format.path(placeholders), format.keyPath(placeholders)]),
);

export const repositoryKind = defineStep({
  name: "repository",
  description:
    "Manages a package repository for apt, dnf, yum, zypper or apk, together with its signing key. Each repository is defined in a separate file. With apt, the key is trusted only for this repository (`Signed-By`). With rpm, an imported key is trusted for all repositories and remains imported after the step is removed. The step downloads the repository's index immediately, and restores the previous files if the download fails.",
  example: `step "vendor" {
  repository {
    name    = "vendor"
    url     = "https://packages.example.org/debian"
    suites  = ["bookworm"]
    key_url = "https://packages.example.org/key.gpg"
  }
}`,
  settings: repositorySettings,
  validate: validateRepository,
  occupies: {
    id: { from: ["name"], format: ({ settings }) => settings.name },
    // Reserve the repository's file paths for every package manager, because the host's package manager is not known
    // yet.
    paths: [...pathPatterns],
    lock: () => "packages",
    // Disabling a repository withdraws its packages.
    reach: ({ settings, prior }) => ({
      ...reachConfiguration(),
      changes: settings.enabled !== false || (prior && prior.enabled !== false) ? [availablePackages] : [],
    }),
    claims: ({ settings, facts }) => [
      claimIfMissing(getSigningKey(settings.name), facts && facts.keySha256 !== null, "name"),
      ...claimSettings([`repository:${settings.name}`], {
        url: settings.url,
        suites: settings.suites,
        components: settings.components,
        architectures: settings.architectures,
        trusted: settings.trusted,
        options: settings.options,
        key: settings.key,
        key_url: settings.key_url,
        key_name: settings.key_name,
      }),
      ...claimFiles(settings),
    ],
  },
  read: {
    query: repositoryFacts,
    followUp: vendorChangeQuery,
    exists: ({ facts }) => facts.definition !== null,
    values({ settings, facts, isImport }) {
      const values = readValues(settings, facts);
      // The vendor may publish the change after the setting was applied.
      const isPending = listAcceptedFields(settings, facts).length > 0;
      if (!isImport) return { ...values, accept_release: isPending ? {} : settings.accept_release };
      const identity = { name: settings.name, url: values.url ?? "" };
      return { ...values, ...parseDefinition(facts.format, identity, values.rendered ?? "") };
    },
    warnings: ({ settings, facts }) => warnOfVendorChange(settings, facts),
    differences: {
      manager: () => [{ text: "The host now uses a different package manager." }],
      accept_release: () => [{ text: "The vendor has published the accepted release information." }],
      key_sha256: ({ expected, found }) =>
        expected.key_sha256 === null
          ? []
          : [
              {
                text: `The signing key ${found.key_sha256 === null ? "is missing" : "has changed"}.`,
                remedy: "The configured key will be installed.",
              },
            ],
    },
    onFailure: reportReadFailure("repository"),
  },
  preconditions: ({ planned, facts, prior }) => [
    ...(facts.format.check?.(planned) ?? []),
    // No refresh precedes an adoption. A new key needs no report, because the adoption installs the configured key.
    ...(prior === undefined && facts.vendorChange?.fields ? (warnOfVendorChange(planned, facts) ?? []) : []),
  ],
  plan: { modify: planFiles },
  publicSettings: {
    names: definitionSettings,
    place: "the repository file",
    advice: "Store credentials in a private file, such as one in /etc/apt/auth.conf.d.",
  },
  apply: setUpRepository,
  delete({ prior, facts, ownership }) {
    const script = deleteRepository(
      prior,
      facts,
      isCreated(ownership, getSigningKey(prior.name)) || prior.on_remove === "delete",
    );
    return [
      { do: "script", script, purpose: `remove the repository ${prior.name}`, dedicatedChannel: false },
    ];
  },
  import: nameImport,
});

function validateRepository({ config }: ValidateRequest<RepositorySettings>): Problems {
  const { key_url: url, key_checksum: checksum } = config;
  if (typeof url === "string" && /^(http|ftp):/.test(url) && checksum === null)
    return [
      errorAt(
        "key_url",
        "unverified-repository-key",
        "Insecure repository key URL",
        "The URL in key_url does not use TLS, so an attacker on the network could replace the key. Use an https:// URL, or set key_checksum.",
      ),
    ];
  if (url === null && typeof checksum === "string")
    return [
      errorAt(
        "key_checksum",
        "checksum-requires-url",
        "Checksum setting requires a URL",
        "The setting key_checksum can only be used together with key_url. Set key_url, or remove key_checksum.",
      ),
    ];
  if (knownStrings(config.suites).some(isFlatSuite) && knownStrings(config.components).length > 0)
    return [
      errorAt(
        "components",
        "flat-repository-with-components",
        "Flat repository cannot have components",
        "A suite that ends with a slash is the path of a flat repository, which has no components. Remove the components setting, or remove the trailing slash.",
      ),
    ];
  return [];
}

function readValues(
  settings: Stored<RepositorySettings>,
  { manager, format, definition, keySha256 }: RepositoryFacts,
): PartialValues<RepositorySettings> {
  return {
    url: settings.url ?? /^(?:URIs:|baseurl\s*=|(?=\w+:\/))\s*(\S+)/im.exec(definition ?? "")?.[1] ?? "",
    manager: manager.name,
    enabled: !format.disabled.test(definition ?? ""),
    rendered: definition && format.removeEnabledFlag(definition),
    key_sha256: hasKey(settings) ? keySha256 : null,
  };
}

/**
 * Computes the planned content of the repository file (`rendered`) and the key's checksum (`key_sha256`). The content
 * is unknown until the host's package manager has been detected. If the checksum is unknown, the apply downloads the
 * key.
 */
function planFiles({ diff }: ModifyRequest<RepositorySettings>): void {
  const format = formats.get(definiteValue(diff.get("manager")) ?? "");
  const from = ["name", ...definitionSettings, ...keySettings] as const;
  if (format === undefined) diff.setNewComputed("rendered");
  else planRenderedText(diff, { settings: repositorySettings, from, render: format.render });

  const [key, url] = [diff.get("key"), diff.get("key_url")];
  const isEdited = hasAnyChange(diff, keySettings);
  if (!isEdited && (diff.isIgnored("key") || diff.isIgnored("key_url"))) return;
  if (typeof key === "string") diff.setNew("key_sha256", computeSha256(Buffer.from(key)));
  else if (key === null && url === null) diff.setNew("key_sha256", null);
  else if (isEdited || diff.prior("key_sha256") !== diff.lastApplied("key_sha256"))
    diff.setNewComputed("key_sha256");
}

function setUpRepository({
  desired,
  facts,
  prior,
}: ApplyRequest<RepositorySettings, RepositoryFacts>): readonly Operation[] {
  const { format } = facts;
  const { enabled } = desired;
  const rendered = desired.rendered ?? format.render(desired);
  const observed = readValues(desired, facts);
  const writesKey = hasKey(desired) && (facts.keySha256 === null || desired.key_sha256 !== facts.keySha256);
  const keyPath = (settings: Stored<RepositorySettings> | undefined) =>
    settings && hasKey(settings) ? format.keyPath(settings) : undefined;
  const obsoleteKey = keyPath(prior) === keyPath(desired) ? undefined : keyPath(prior);
  const acceptedFields = listAcceptedFields(desired, facts);
  if (
    acceptedFields.length === 0 &&
    observed.rendered === rendered &&
    observed.enabled === enabled &&
    !writesKey &&
    obsoleteKey === undefined
  )
    return [];
  return [
    {
      do: "script",
      script: writeRepository(desired, facts, {
        definition: format.addEnabledFlag(rendered, enabled),
        writesKey,
        adoptsKey: writesKey && facts.keySha256 !== null && keyPath(prior) !== keyPath(desired),
        acceptedFields,
        obsoleteKey,
      }),
      purpose: `set up the repository ${desired.name}`,
      // A replacement has already deleted the previous files.
      advice:
        facts.definition === null
          ? "The repository is not configured on the host now."
          : "The repository's files on the host were left in their previous state.",
      dedicatedChannel: true,
      timeout: 900,
      work: "packages",
    },
  ];
}

/** Returns the claims on the files of every package manager. A repository without a key leaves that path to other steps. */
function claimFiles({ name, key, key_url, key_name }: Planned<RepositorySettings>): readonly Claim[] {
  const hasKey = (key ?? key_url) !== null && !hasUnknown(key_name);
  const names = { name, key_name: definiteValue(key_name) ?? null };
  const paths = [...formats.values()].flatMap((format) => [
    format.path(names),
    ...(hasKey ? [format.keyPath(names)] : []),
  ]);
  return [...new Set(paths)].flatMap((path) => claimWholeFile(path, "repository", { setting: "name" }));
}

const getSigningKey = (name: string): Key => [`signing key:${name}`];
