/**
 * @module Defines `conn3x_systemd_unit`, which manages a unit file or drop-in and the state of its unit.
 *
 * It avoids these problems of writing unit files with a file step:
 * - systemd keeps using the old file, and does not detect a unit's first drop-in (systemd/systemd#5478).
 * - A broken file replaces a working one, and the error appears only at the next start.
 * - The links from an old `[Install]` section remain, and a unit keeps running after its file is removed.
 */

import {
  type ApplyRequest,
  claimUnitState,
  type Diagnostic,
  defineStep,
  definiteValue,
  errorAt,
  getFileText,
  getRootName,
  getUnitKey,
  ignored,
  knownStrings,
  listClaimedNames,
  type Operation,
  type PlanContext,
  type Planned,
  type Problems,
  propertyKey,
  quickScript,
  redactPrivateText,
  removeText,
  reportReadFailure,
  type Stored,
  script,
  suggestName,
  type ValidateRequest,
  warningAt,
} from "../../framework/index.ts";
import { errorDetails } from "../service/error-details.ts";
import { observeService } from "../service/facts.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { findServiceLockout } from "../service/lockout.ts";
import { changeService, checkService, detectServiceStart } from "../service/operations.ts";
import { describeCrash, explainStoppedService, isDown } from "../service/start-failure-reason.ts";
import { needScopeUser, qualifyName, runInScope, splitQualifiedName } from "../service/user-scope.ts";
import { readValues } from "../timer/parse-units.ts";
import { unitBatch } from "./batch.ts";
import {
  claimUnitFile,
  getUnitDirectory,
  isTemplate,
  type UnitFacts,
  unitDirectory,
  unitFacts,
} from "./facts.ts";
import {
  checkUnitFiles,
  extractInstallSettings,
  reenableUnit,
  reloadIfStale,
  reloadUnits,
  removeUnits,
  writeUnitFile,
} from "./operations.ts";
import { describeKeptValues, dropInFollowUp, dropInsSection, warnOfOverrides } from "./overrides.ts";
import { type UnitSettings, unitSettings } from "./schema.ts";
import { changesCalendar, pauseTimers, resumeTimers } from "./timer-schedule.ts";
import { verifyUnit } from "./verify-units.ts";

/** Returns the path of the unit file or drop-in, relative to the unit directory. */
const fileName = ({ name, drop_in }: Pick<Planned<UnitSettings>, "name" | "drop_in">): string =>
  typeof drop_in === "string" ? `${name}.d/${drop_in}.conf` : name;

const secretAdvice =
  'Write NAME=value to a file such as /etc/app.env with the "secret_content" of a file step, and add EnvironmentFile=/etc/app.env to the unit.';

export const systemdUnitKind = defineStep({
  name: "systemd_unit",
  description:
    "Manages a unit file or drop-in in `/etc/systemd/system`, or in a user's `~/.config/systemd/user`. Conn3x verifies the file with `systemd-analyze` before writing it, and runs `systemctl daemon-reload` afterwards. To restart a running unit when its file changes, `notify` a handler. Removing a unit file stops and disables the unit, unless a package also provides that unit. Removing a drop-in does neither.",
  example: `step "limits" {
  systemd_unit {
    name    = "cron.service"
    drop_in = "limits"
    content = <<-EOT
      [Service]
      LimitNOFILE=4096
    EOT
    running = true
  }
  notify = [handler.restart]
}

handler "restart" {
  service {
    name   = "cron"
    action = "restart"
  }
}`,
  settings: unitSettings,
  validate: validateUnit,
  occupies: {
    id: {
      from: ["name", "drop_in", "user_scope"],
      format: ({ settings }) => qualifyName(fileName(settings), settings),
    },
    paths: [`${unitDirectory}/{name}.d/{drop_in}.conf`, `${unitDirectory}/{name}`],
    lock: ({ settings }) => `${unitDirectory}/${qualifyName(fileName(settings), settings)}`,
    claims: ({ settings, realNames }) => [
      ...needScopeUser(settings),
      ...claimUnitState(qualifyName(settings.name, settings), settings),
      ...(settings.drop_in === null
        ? [
            {
              key: [getUnitKey(qualifyName(settings.name, settings))],
              role: "sets",
              setting: "name",
            } as const,
          ]
        : []),
      ...claimUnitFile(fileName(settings), "systemd_unit", { settings, realNames }),
      // The processes of the unit prevent the deletion of its user. The user need not exist, as with DynamicUser=.
      ...knownStrings([settings.content])
        .flatMap((content) => readValues(content, "User"))
        .map((user) => propertyKey([`user:${user}`], "processes"))
        .map((key) => ({ key, role: "needs", value: "allowed", setting: "content" }) as const),
    ],
  },
  read: {
    query: unitFacts((settings: Planned<UnitSettings>) => [
      qualifyName(settings.name, settings),
      fileName(settings),
    ]),
    followUp: {
      buildProbe({ facts, settings, purpose }) {
        if (purpose === "refresh") return dropInFollowUp.buildProbe({ facts, purpose });
        // Only a drop-in can address a unit through an alias, or leave it without an [Install] section.
        if (facts.unit === undefined || (settings.drop_in === null && purpose !== "verify")) return undefined;
        return (
          errorDetails.buildProbe({ facts: facts.unit, settings, purpose }) ??
          dropInFollowUp.buildProbe({ facts, purpose, content: definiteValue(settings.content) })
        );
      },
      parse: ({ response, facts }) =>
        response.stdout.includes(dropInsSection)
          ? dropInFollowUp.parse({ response, facts })
          : { ...facts, unit: errorDetails.parse({ response, facts: facts.unit! }) },
    },
    warnings: ({ facts }) => warnOfOverrides(facts),
    exists: ({ facts }) => facts.files[0]?.content !== undefined,
    values({
      settings,
      facts: {
        files: [file],
        unit,
      },
    }) {
      const { enabled, running } = unit === undefined ? settings : observeService(unit, settings);
      return {
        content: redactPrivateText(file!, settings.content) ?? getFileText(file!),
        enabled: settings.enabled === null ? null : enabled,
        running: settings.running === null ? null : running,
      };
    },
    differences: { running: ({ host }) => describeCrash(host?.facts.unit) },
    onFailure: reportReadFailure("unit"),
  },
  preconditions: ({ known, facts }) => known && checkUnit(known, facts),
  publicSettings: { names: ["content"], place: "the unit", advice: secretAdvice },
  plan: {
    check: ({ known, facts, context }) =>
      known && [
        ...warnOfUnknownUnit(known, facts, context),
        ...(facts.unit ? findServiceLockout(serviceState(known), facts.unit, context) : []),
      ],
    sideEffects({ known, planned, facts }) {
      if (known?.drop_in === null) return { text: describeOverride(facts) };
      const text = describeKeptValues(definiteValue(planned.content) ?? "", facts);
      return {
        text,
        textWithoutContents: text.length === 0 ? [] : ["keeps the earlier values of a list in effect"],
      };
    },
  },
  apply: installUnit,
  delete: ({ prior, facts }) => runInScope(prior.user_scope, removeUnit(prior, facts)),
  import: {
    format: "NAME or NAME.d/DROP_IN.conf, after ~USER/ for the unit of a user",
    parse({ id }) {
      const [, name = "", dropIn] = /^\/(.*?)(?:\.d\/([^/]*)\.conf)?$/.exec(id) ?? [];
      return { ...splitQualifiedName(name), drop_in: dropIn || undefined };
    },
  },
  execution: {
    batch: unitBatch,
    started: ({ settings, before, after, prior }) =>
      before.unit && after.unit && detectServiceStart(serviceState(settings), before.unit, after.unit, prior),
    explainMismatch: ({ settings, after }) =>
      after.state === "present" && after.facts.unit && isDown(after.facts.unit, settings)
        ? explainStoppedService(settings.name, after.facts.unit)
        : undefined,
  },
});

function validateUnit({
  config: { name, drop_in, content, enabled, running, user_scope },
}: ValidateRequest<UnitSettings>): Problems {
  if (
    typeof name === "string" &&
    isTemplate(name) &&
    (typeof enabled === "boolean" || typeof running === "boolean")
  ) {
    const detail =
      'A template unit cannot be started or enabled without an instance name. Remove "enabled" and "running", and manage each instance with a service step.';
    return [errorAt("name", "template-unit-requires-instance", "Template unit requires an instance", detail)];
  }
  if (enabled !== true || drop_in !== null || typeof content !== "string") return [];
  const install = extractInstallSettings(content);
  const isSystemOnly =
    typeof user_scope === "string" && /^\s*WantedBy\s*=\s*multi-user\.target\s*$/.test(install);
  if (install !== "" && !isSystemOnly) return [];
  const detail = isSystemOnly
    ? "The manager of a user has no multi-user.target, so the unit would not start at boot. Use WantedBy=default.target."
    : `The unit file does not specify when the unit starts. Add an [Install] section, for example with WantedBy=${user_scope ? "default" : "multi-user"}.target.`;
  return [errorAt("enabled", "unit-enable-unsupported", "Unit cannot be enabled", detail)];
}

type UnitSettingsWithoutContent = Omit<Stored<UnitSettings>, "content">;

const getFilePath = (settings: UnitSettingsWithoutContent, unit: ServiceFacts | undefined): string =>
  `${getUnitDirectory(unit)}/${fileName(settings)}`;

const serviceState = ({ name, running, enabled }: UnitSettingsWithoutContent) => ({
  name,
  running,
  enabled,
  masked: null,
});

/**
 * Predicts the unit's state after the step has written its file. Writing a full unit file creates the unit, but writing
 * a drop-in does not. Both can change the unit's type and restart policy.
 */
const predictUnitFacts = (
  { drop_in }: UnitSettingsWithoutContent,
  { recordsCrashes: _, ...unit }: ServiceFacts,
): ServiceFacts => (drop_in === null ? { ...unit, exists: true, canEnable: true } : unit);

function checkUnit(settings: UnitSettingsWithoutContent, facts: UnitFacts): Problems {
  const error = checkUnitFiles(settings.name, facts);
  return error ? [error] : checkService(serviceState(settings), predictUnitFacts(settings, facts.unit!));
}

function warnOfUnknownUnit(
  { name, drop_in }: UnitSettingsWithoutContent,
  { unit }: UnitFacts,
  context?: PlanContext,
): readonly Diagnostic[] {
  if (drop_in === null || unit?.similar === undefined) return [];
  // Skip the warning if this run installs a package with the same name, because that package probably provides the
  // unit.
  if (listClaimedNames(context?.plannedClaims, "package").has(name.replace(/\.\w+$/, ""))) return [];
  // A step of any kind may write the unit file or its template, to any of systemd's directories.
  const files = [name, name.replace(/@.*\./, "@.")];
  const written = context?.plannedClaims?.("path").filter(({ role }) => role !== "forbids") ?? [];
  if (written.some(({ key }) => files.some((file) => key.at(-1) === `path:${file}`))) return [];
  return [
    warningAt(
      "name",
      "drop-in-unit-not-found",
      "Drop-in for an unknown unit",
      `The unit ${name} does not exist on the host yet. ${suggestName(unit.similar)}`,
    ),
  ];
}

function describeOverride({ unit, files: [file] }: UnitFacts): readonly string[] {
  const overrides = unit?.exists === true && file?.content === undefined;
  return overrides ? ["overrides an existing unit with the same name"] : [];
}

function installUnit({
  desired,
  facts: {
    files: [file],
    unit,
  },
  prior,
  changing,
}: ApplyRequest<UnitSettings, UnitFacts>): readonly Operation[] {
  const { name } = desired;
  const content = desired.content === ignored ? getFileText(file!) : desired.content;
  const write = writeUnitFile(fileName(desired), file!, content, unit!);
  const operations: Operation[] = [];
  if (write.length > 0) {
    const change = [...write, reloadUnits];
    const willRun = unit!.exists && (unit!.running || desired.running === true);
    operations.push(
      verifyUnit({ unit: name, files: { [fileName(desired)]: content } }),
      ...(willRun && changesCalendar(name, getFileText(file!), content)
        ? withPausedTimer(name, change)
        : change),
    );
  } else if (prior !== undefined && !editsOnlyState(changing?.changes) && !isLoaded(desired, unit!))
    operations.push(reloadIfStale(name));
  else if (prior === undefined && isUnloadedDropIn(desired, unit!)) operations.push(reloadUnits);
  const mayStayEnabled = isTemplate(name) ? unit!.exists : unit!.enabled && desired.enabled !== false;
  const changesLinks = extractInstallSettings(content) !== extractInstallSettings(getFileText(file!));
  if (mayStayEnabled && changesLinks) operations.push(reenableUnit(name));
  const predicted = predictUnitFacts(desired, unit!);
  // A drop-in can give a static unit its [Install] section.
  const canEnable = predicted.canEnable || extractInstallSettings(content) !== "";
  return [
    ...runInScope(desired.user_scope, operations),
    ...changeService(serviceState(desired), { ...predicted, canEnable }, prior),
  ];
}

/** Checks whether systemd has loaded the step's file as it is now. `NeedDaemonReload` is reliable for a loaded file. */
const isLoaded = (settings: UnitSettingsWithoutContent, unit: ServiceFacts) =>
  unit.isCurrent === true && [unit.fragment, ...(unit.dropIns ?? [])].includes(getFilePath(settings, unit));

/** Checks whether systemd has loaded a unit without the step's drop-in, as it has if a run was killed before the reload. */
const isUnloadedDropIn = (settings: UnitSettingsWithoutContent, unit: ServiceFacts): boolean =>
  settings.drop_in !== null && !unit.masked && unit.dropIns?.includes(getFilePath(settings, unit)) === false;

/** Checks whether an update is caused only by `enabled` and `running`, and so does not resume a write of the unit file. */
const editsOnlyState = (changes: PlanContext["changes"] = []): boolean =>
  changes.length > 0 && changes.every(({ path }) => ["enabled", "running"].includes(getRootName(path)));

/** Surrounds a change of a timer's calendar with the operations that keep the change from starting the job. */
const withPausedTimer = (timer: string, change: readonly Operation[]): readonly Operation[] => [
  pauseTimers([timer]),
  ...change,
  resumeTimers([timer]),
];

function removeUnit(
  prior: UnitSettingsWithoutContent,
  { files: [file], unit }: UnitFacts,
): readonly Operation[] {
  if (file?.content === undefined) return [];
  if (prior.drop_in === null) return removeUnits([prior.name]);
  const directory = `${getUnitDirectory(unit)}/${prior.name}.d`;
  const change = [
    ...removeText(file, { path: getFilePath(prior, unit), follow: false }),
    quickScript(`remove ${directory} if it is empty`, script`rmdir -- ${directory} 2>/dev/null || :`),
    reloadUnits,
  ];
  return unit?.running && changesCalendar(prior.name, getFileText(file), "")
    ? withPausedTimer(prior.name, change)
    : change;
}
