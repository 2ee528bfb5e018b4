/**
 * @module Defines `conn3x_package`, which installs and removes packages.
 *
 * It avoids these bugs of similar tools:
 * - The run fails if another process holds the package manager's lock (ansible/ansible#51663).
 * - An interrupted dpkg run blocks all later runs.
 * - A virtual package is never detected as installed (#57416).
 * - An installation removes packages that the configuration does not name (#63231).
 * - A removed package whose configuration files remain counts as installed (saltstack/salt#51576).
 * - A rebuilt package file with the same version is not installed (ansible/ansible#29633).
 */

import {
  at,
  availablePackages,
  type CheckRequest,
  type Claim,
  type Diagnostic,
  defineStep,
  definiteValue,
  dependingOn,
  describeLostPrograms,
  didYouMean,
  errorAt,
  errorDiagnostic,
  excerpt,
  knownEntries,
  type ModifyRequest,
  nameImport,
  type PlanContext,
  type Planned,
  type Problems,
  propertyKey,
  reachPackages,
  subtractStrings,
  Unknown,
  type ValidateRequest,
  warningDiagnostic,
} from "../../framework/index.ts";
import { checkAbsentDependencies } from "./dependency-conflicts.ts";
import { type PackageFacts, packageDetailsQuery, packageFacts } from "./facts.ts";
import { checkLatest, planLatest, predictLatest, warnAboutLatest, withLatestVersions } from "./latest.ts";
import { changePackages, deletedSettings, deletePackages, refuseUnreadableHost } from "./operations.ts";
import { checkPackageFile } from "./package-file.ts";
import {
  getNameSetting,
  getPackageNames,
  getWantedVersion,
  isRemoval,
  nameSettings,
} from "./package-names.ts";
import { downloadPackages } from "./prefetch.ts";
import {
  describeExternalHolds,
  findExternalHolds,
  findMatchingSimulation,
  findRequiredChange,
} from "./required-change.ts";
import { matchesVersion, type PackageSettings, packageSettings } from "./schema.ts";
import { findPackageLockout } from "./shared/lockout.ts";
import { suspendedRestartsCheck } from "./shared/outdated-services.ts";
import {
  checkSideEffects,
  listInvolvedPackages,
  listRemovablePatterns,
  listRemovedPackages,
  listSideEffects,
} from "./side-effects.ts";
import { listPackagesToInstall, observePackages } from "./status-to-attributes.ts";
import { packageBatch } from "./step-batch.ts";
import {
  describePendingChanges,
  describeUpgradeDrift,
  listHistoryDetails,
  listPlanDetails,
} from "./upgrade/upgrade-display.ts";
import { listAvailableChanges, listPendingChanges } from "./upgrade/upgrade-query.ts";
import { versionSources } from "./upgrade/version-sources.ts";

export const packageKind = defineStep({
  name: "package",
  description:
    "Installs, upgrades or removes one or more packages with the host's package manager: apt, dnf, yum, zypper, apk or pacman. The package manager runs non-interactively and keeps edited configuration files. It does not let needrestart restart other services, so notify a handler instead. If needrestart is installed, the apply ends with a warning about the services that still run old code. It also warns if it writes the new version of an edited file as `.dpkg-dist`, `.rpmnew` or `.pacnew`. It does not report the files that ucf or apk keep. With apt and the embedded engine, an apply downloads the packages of later steps to `/var/tmp` while earlier steps run, once the package lists are current and if ample space stays free. A plan simulates each change and lists the other packages that it would install, change or remove. The plan fails if it would remove a package that neither a step nor `allow_removal` names. yum is not tested with the real program, and dnf, zypper and pacman only as Debian builds them.",
  example: `step "tools" {
  for_each = toset(["curl", "git"])
  package {
    name = each.key
  }
}`,
  settings: packageSettings,
  validate: (request) => validateSource(request) ?? validatePackage(request),
  occupies: {
    id: { from: nameSettings, format: ({ settings }) => getPackageNames(settings).join(", ") },
    // A package manager runs one transaction at a time.
    lock: () => "packages",
    reach({ settings, facts }) {
      const involved = facts && listInvolvedPackages(settings, facts);
      return reachPackages("package", involved && [...getPackageNames(settings), ...involved]);
    },
    claims({ settings, realNames }) {
      const toKey = (name: string) => [`package:${realNames?.[name] ?? name}`];
      const role = isRemoval(settings) ? "forbids" : "sets";
      return [
        ...getPackageNames(settings).map((name): Claim => ({ key: toKey(name), role, setting: "state" })),
        ...knownEntries(settings.versions).map(([name, version]) => claimVersion(toKey(name), version)),
      ];
    },
  },
  read: {
    query: packageFacts,
    followUp: withLatestVersions(packageDetailsQuery),
    exists: ({ facts }) => [...facts.packages.values()].some(({ state }) => state !== "absent") || "empty",
    values: ({ settings, facts }) => ({
      ...observePackages(settings, facts),
      pending_changes: settings.state === "latest" ? listPendingChanges(settings, facts.upgrade) : null,
    }),
    warnings: ({ settings, facts }) => warnAboutLatest(settings, facts),
    differences: {
      pending_changes: ({ found }) => describePendingChanges(found.pending_changes),
      matches_source: ({ found, host }) =>
        found.matches_source === false
          ? [
              {
                text: `The package file has ${host?.facts.file?.version ? `version ${excerpt(host.facts.file.version)}, which` : "a version that"} is not installed.`,
                remedy: "The file will be installed.",
              },
            ]
          : [],
      automatic: ({ found }) =>
        found.automatic === true
          ? [
              {
                text: "A package is marked as automatically installed, so an autoremove could remove it.",
                remedy: "It will be marked as manually installed.",
              },
            ]
          : [],
      // The refreshed `names` list contains only the packages that are in the desired state. If the step removes
      // packages, the names missing from that list are therefore still installed.
      names({ expected: { state, names }, found }) {
        if (
          (state !== "absent" && state !== "purged") ||
          !Array.isArray(names) ||
          !Array.isArray(found.names)
        )
          return undefined;
        const condition =
          state === "purged" ? "is installed or still has configuration files" : "is installed";
        return subtractStrings(names, found.names).map((name) => ({
          text: `The package ${name} ${condition}.`,
          remedy: `It will be ${state === "purged" ? "purged" : "removed"}.`,
        }));
      },
    },
    exactNames: ({ settings, facts }) => ({
      version: settings.name === null ? null : ([...facts.packages.values()][0]?.version ?? null),
    }),
    onFailure: refuseUnreadableHost,
  },
  // The file may be deleted once it is installed. A new path must exist, or a typo would silently keep the old version.
  preconditions: ({ planned, facts, prior }) =>
    findRequiredChange(planned, facts, prior) || planned.host_source !== prior?.host_source
      ? checkPackageFile(planned, facts.file)
      : [],
  plan: {
    modify: planComputedValues,
    check: (request) => [...(checkChange(request) ?? []), ...checkLatest(request)],
    predict: predictLatest,
    choosesFrom: ({ settings }) => (settings.state === "latest" ? versionSources : []),
    // The list of changes of an upgrade already includes the other packages.
    sideEffects: ({ planned, facts, removals }) =>
      planned.state === "latest"
        ? undefined
        : listSideEffects(
            findMatchingSimulation(planned, facts),
            listRemovablePatterns(planned, removals.named),
            isRemoval(planned),
          ),
  },
  apply: ({ desired, facts, prior, removals, prefetched }) =>
    changePackages(desired, facts, prior, removals, prefetched),
  delete: deletePackages,
  removal: {
    asSettings: ({ prior }) => (isRemoval(prior) ? {} : deletedSettings),
    weakens: ({ prior }) => (isRemoval(prior) ? [] : describeLostPrograms(getPackageNames(prior))),
  },
  import: nameImport,
  display: {
    details: listPlanDetails,
    history: listHistoryDetails,
    drift: ({ settings }) => describeUpgradeDrift(settings),
  },
  execution: {
    batch: packageBatch,
    prefetchInBackground: downloadPackages,
    finalCheck: ({ facts, changed }) =>
      changed && facts.hasNeedrestart ? suspendedRestartsCheck : undefined,
  },
});

/** Returns the claim that Conn3x derives from `version`, for an entry of `versions`. The values of such claims are JSON. */
const claimVersion = (key: Claim["key"], version: string): Claim => ({
  key: propertyKey(key, "version"),
  role: "sets",
  value: JSON.stringify(version),
  accepts: (other) =>
    matchesVersion(version, JSON.parse(other)) || matchesVersion(JSON.parse(other), version),
  setting: "versions",
});

/**
 * Sets the planned values of `automatic` and `matches_source`. If packages will be installed or removed, it also marks
 * `version` and `hold` as "known after apply", unless they are configured.
 */
function planComputedValues({ diff }: ModifyRequest<PackageSettings>): void {
  const isUpgrade = planLatest(diff);
  if (!diff.isIgnored("state")) {
    const state = diff.get("state");
    if (state instanceof Unknown) diff.setNewComputed("automatic");
    else diff.setNew("automatic", isRemoval({ state }) ? null : false);
  }
  if (!(["host_source", "version", "state"] as const).some((name) => diff.isIgnored(name))) {
    const usesFile = diff.get("host_source") !== null && !isRemoval({ state: diff.get("state") });
    if (usesFile && !(diff.isKnown("host_source") && diff.isKnown("state")))
      diff.setNewComputed("matches_source");
    else diff.setNew("matches_source", usesFile || null);
  }
  const isEdited = (
    [...nameSettings, "state", "version", "host_source", "matches_source", "triggers"] as const
  ).some((name) => diff.hasEffectiveChange(name));
  if (!isEdited && !isUpgrade) return;
  for (const name of ["version", "hold"] as const) if (diff.config(name) === null) diff.setNewComputed(name);
}

function validateSource({ config }: ValidateRequest<PackageSettings>): Problems {
  if (typeof config.host_source !== "string") return undefined;
  const reject = (detail: string) => [
    errorAt("host_source", "package-file-conflict", "Setting cannot be used with a package file", detail),
  ];
  if (definiteValue(config.names) ?? definiteValue(config.versions))
    return reject(
      "The file in host_source contains a single package. Set name instead of names or versions.",
    );
  if (config.state === "latest")
    return reject('The file in host_source determines the version. Remove state = "latest".');
  return undefined;
}

function validatePackage({ config, isSet }: ValidateRequest<PackageSettings>): Problems {
  const { version, state } = config;
  if (!nameSettings.some(isSet)) {
    return [
      errorDiagnostic(
        "missing-argument",
        "Missing package name",
        "The step does not specify a package. Set one of name, names or versions.",
        {
          attribute: at("name"),
        },
      ),
    ];
  }
  // Ignore a `version` that is unknown until apply, because it may turn out to be null.
  const hasVersions = definiteValue(config.versions) !== undefined;
  const hasVersion = typeof version === "string" || hasVersions;
  const [versionSetting, unpin] = hasVersions
    ? ["versions", "Replace versions with names"]
    : ["version", "Remove version"];
  if (typeof version === "string" && (Array.isArray(config.names) || hasVersions)) {
    return [
      errorDiagnostic(
        "version-requires-single-package",
        "Version requires a single package",
        'The setting version cannot be combined with names or versions. To give each package a version, set only versions = { NAME = "VERSION" }.',
        {
          attribute: at("version"),
        },
      ),
    ];
  }
  if (state === "latest" && (hasVersion || config.hold === true)) {
    const setting = hasVersion ? versionSetting : "hold";
    return [
      errorDiagnostic(
        "latest-package-pinned",
        "Cannot pin a package that follows the latest version",
        `A package with state = "latest" cannot ${hasVersion ? "have a version" : "be held"}. ${hasVersion ? unpin : "Remove hold"}, or set state = "present".`,
        { attribute: at(setting) },
      ),
    ];
  }
  if (config.hold === true && isRemoval(config)) {
    return [
      errorDiagnostic(
        "hold-on-absent-package",
        "Cannot hold an absent package",
        `A package with state = "${state}" cannot be held. Remove hold, or set state = "present".`,
        {
          attribute: at("hold"),
        },
      ),
    ];
  }
  if (hasVersion && isRemoval(config)) {
    return [
      errorDiagnostic(
        "version-on-absent-package",
        "Cannot set the version of an absent package",
        `A package with state = "${state}" cannot have a version. ${unpin}, or set state = "present".`,
        { attribute: at(versionSetting) },
      ),
    ];
  }
  return [];
}

const emptyPlanContext: PlanContext = { removals: { named: new Set() }, hasOtherChanges: false };

const interruptedWarning = warningDiagnostic(
  "unfinished-package-installation",
  "Unfinished package installation",
  "An earlier package installation on the host did not finish. The apply will complete it first, which may install dependencies that this plan does not show.",
);

/** Reports problems at plan time: held packages, packages that do not exist, and side effects that are not allowed. */
function checkChange({
  planned,
  facts,
  prior,
  mayBeSkipped,
  context = emptyPlanContext,
}: CheckRequest<PackageSettings, PackageFacts>): Problems {
  const { removals: plannedRemovals, hasOtherChanges: hasOtherHostChanges } = context;
  const change = findRequiredChange(planned, facts, prior);
  if (change === undefined) return [];
  const held = findExternalHolds(planned, change, facts, prior);
  const unknown = isRemoval(planned) ? [] : reportUnknownPackages(planned, facts);
  const diagnostic = hasOtherHostChanges ? warningDiagnostic : errorDiagnostic;
  const simulation = findMatchingSimulation(planned, facts);
  const named = isRemoval(planned) ? change.packages.map(({ name }) => name) : [];
  const removed = planned.state === "latest" ? [] : [...named, ...listRemovedPackages(simulation)];
  return [
    ...findPackageLockout(removed, getNameSetting(planned), context),
    ...(held.length === 0
      ? []
      : [
          dependingOn(
            ["inputs", availablePackages],
            diagnostic("package-held", "Package is held", describeExternalHolds(held, planned), {
              attribute: at(getNameSetting(planned)),
            }),
          ),
        ]),
    ...(facts.interrupted ? [interruptedWarning] : []),
    ...unknown,
    ...(mayBeSkipped ? [] : checkAbsentDependencies(planned, simulation)),
    // If a package does not exist, the dry run cannot succeed, so skip checking its effects on other packages.
    ...(unknown.length > 0 || listAvailableChanges(facts.upgrade) !== undefined
      ? []
      : checkSideEffects(planned, simulation, plannedRemovals, hasOtherHostChanges)),
  ];
}

/**
 * Reports packages and versions that are not in the host's package lists. If the apply will update the lists first,
 * this is a warning instead of an error.
 */
function reportUnknownPackages(
  planned: Planned<PackageSettings>,
  facts: PackageFacts,
): readonly Diagnostic[] {
  const diagnostic = planned.update_cache === false ? errorDiagnostic : warningDiagnostic;
  return listPackagesToInstall(planned, facts).flatMap((name) => {
    const { available } = facts.packages.get(name)!;
    if (available === undefined) return [];
    const version = getWantedVersion(planned, name);
    const fits = version === undefined || available.some((one) => matchesVersion(version, one));
    if (available.length > 0 && fits) return [];
    const [attribute, problem] =
      available.length > 0
        ? [
            planned.versions ? "versions" : "version",
            `do not contain version ${version} of ${name}. The available versions are ${available.join(", ")}`,
          ]
        : [getNameSetting(planned), `do not contain ${name}`];
    const hint = available.length > 0 ? "" : didYouMean(name, facts.simulation?.similar ?? []);
    const advice = planned.update_cache === false ? "" : " The apply will update the lists and try again.";
    return [
      diagnostic(
        "unknown-package",
        "Package not found",
        `The host's package lists ${problem}.${hint}${advice}`,
        {
          attribute: at(attribute),
        },
      ),
    ];
  });
}
