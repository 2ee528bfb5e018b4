/**
 * @module `conn3x_systemd_unit`: a unit file or drop-in, and the state of its unit.
 *
 * Faults of writing unit files with a file step that it avoids:
 * - systemd goes on with the old file, and does not notice a first drop-in (systemd/systemd#5478).
 * - A broken file replaces one that works, and shows at the next start.
 * - The links of an old `[Install]` section stay; a unit still runs after its file is gone.
 */

import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import { script } from "../../../host/shell/script.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { PlanContext, StepKind } from "../../framework/kind.ts";
import { obstacle, warningAt } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { setting } from "../../framework/paths/settings.ts";
import { converging, quickScript, slowScript } from "../../framework/system/converge.ts";
import { textOf, withheldText } from "../../framework/text/text-file.ts";
import { removeText } from "../../framework/text/write.ts";
import { observeService } from "../service/facts.ts";
import type { ServiceFacts } from "../service/init-system.ts";
import { findSshLockout } from "../service/lockout.ts";
import { checkServicePlan, operateService, startsService } from "../service/operate.ts";
import { isTemplate, type UnitFacts, type UnitSubject, unitDirectory, unitFacts } from "./facts.ts";
import {
  reloadIfStale,
  reloadUnits,
  removeUnits,
  unitObstacle,
  verifyUnit,
  writeUnitFile,
} from "./operations.ts";
import { systemdUnitSchema } from "./schema.ts";

/** Relative to the unit directory. */
const fileName = ({ name, drop_in }: PlainObject): string =>
  typeof drop_in === "string" ? `${String(name)}.d/${drop_in}.conf` : String(name);

export const systemdUnitKind: StepKind<UnitFacts, UnitSubject> = {
  role: "step",
  name: "systemd_unit",
  type: "conn3x_systemd_unit",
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
  id: { from: ["name", "drop_in"], of: fileName },
  importForm: "NAME or NAME.d/DROP_IN.conf",
  imported(identity) {
    const [, name = "", drop_in] = /^\/(.*?)(?:\.d\/(.*)\.conf)?$/.exec(identity) ?? [];
    return { name, ...(drop_in && { drop_in }) };
  },
  check,
  facts: unitFacts((object) => [String(object.name), fileName(object)]),
  isOurs: ({ files: [file] }) => file?.content !== undefined,
  observe({ files: [file], unit }, object) {
    const service = unit === undefined ? object : observeService(unit, object);
    const ifManaged = (name: string) => (object[name] === null ? null : service[name]!);
    return {
      ...object,
      content: withheldText(file!, object.content) ?? textOf(file!),
      enabled: ifManaged("enabled"),
      running: ifManaged("running"),
    };
  },
  starts: (want, before, after, prior) =>
    before.state === "present" && before.facts.unit && after.unit
      ? startsService(want, { state: "present", facts: before.facts.unit }, after.unit, prior)
      : undefined,
  exclusive: (object) => `${unitDirectory}/${fileName(object)}`,
  ...converging({
    noun: "unit",
    schema: systemdUnitSchema,
    obstacle: findObstacle,
    warnings: (want, facts, around) => [
      ...warnings(want, facts, around),
      ...(facts.unit ? findSshLockout(want, facts.unit, around) : []),
    ],
    effects,
    operate,
    remove,
  }),
};

/** The settings of the `[Install]` section, which decide what enabling does. */
const installation = (content: string): string =>
  (content.match(/^[ \t]*(?:WantedBy|RequiredBy|UpheldBy|Alias)[ \t]*=.*/gm) ?? []).join("\n");

function check({ name, drop_in, content, enabled, running }: PlainObject): readonly Diagnostic[] {
  if (
    typeof name === "string" &&
    isTemplate(name) &&
    (typeof enabled === "boolean" || typeof running === "boolean")
  ) {
    const detail = "Leave enabled and running out, and name each instance in a service step.";
    return [obstacle("name", "template-unit-requires-instance", "Template cannot run by itself", detail)];
  }
  if (enabled !== true || drop_in !== null || typeof content !== "string" || installation(content) !== "")
    return [];
  const detail =
    "Its content does not say when it starts. Add an [Install] section with WantedBy=multi-user.target.";
  return [obstacle("enabled", "unit-enable-unsupported", "Unit cannot be enabled", detail)];
}

/** The arguments for `service`: the unit as it is once its file has been written. */
const asService = (want: PlainObject, unit: ServiceFacts) =>
  [
    { ...want, masked: null },
    { state: "present", facts: want.drop_in === null ? { ...unit, exists: true, canEnable: true } : unit },
  ] as const;

function findObstacle(want: PlainObject, facts: UnitFacts): Diagnostic | undefined {
  return unitObstacle(String(want.name), facts) ?? checkServicePlan(...asService(want, facts.unit!))[0];
}

function warnings(
  { name, drop_in }: PlainObject,
  { unit }: UnitFacts,
  around?: PlanContext,
): readonly Diagnostic[] {
  if (drop_in === null || unit?.similar === undefined) return [];
  // No typing error if the run installs a package of that name.
  if (around?.provided?.("conn3x_package").has(String(name).replace(/\.\w+$/, ""))) return [];
  return [
    warningAt(
      "name",
      "drop-in-unit-not-found",
      "Drop-in for an unknown unit",
      `The host has no ${String(name)} yet. Did you mean "${unit.similar}"?`,
    ),
  ];
}

function effects({ drop_in }: PlainObject, { unit, files: [file] }: UnitFacts): readonly string[] {
  const overrides = drop_in === null && unit?.exists === true && file?.content === undefined;
  return overrides ? ["overrides the unit of this name that the host has"] : [];
}

function operate(
  want: PlainObject,
  { files: [file], unit }: UnitFacts,
  prior?: PlainObject,
): readonly Operation[] {
  const name = String(want.name);
  const content = setting(want, "content") ?? textOf(file!);
  const write = writeUnitFile(fileName(want), file!, content);
  const operations: Operation[] = [];
  if (write.length > 0)
    operations.push(verifyUnit(name, { [fileName(want)]: content }), ...write, reloadUnits);
  else if (prior !== undefined) operations.push(reloadIfStale(name));
  const staysEnabled = want.drop_in === null && unit!.enabled && want.enabled !== false;
  if (staysEnabled && installation(content) !== installation(textOf(file!)))
    operations.push(slowScript(`enable ${name} again`, script`systemctl reenable -- ${name}`));
  return [...operations, ...operateService(...asService(want, unit!), prior)];
}

function remove(prior: PlainObject, { files: [file] }: UnitFacts): readonly Operation[] {
  if (file?.content === undefined) return [];
  if (prior.drop_in === null) return [removeUnits([String(prior.name)])];
  const directory = `${unitDirectory}/${String(prior.name)}.d`;
  return [
    ...removeText(file, { path: `${unitDirectory}/${fileName(prior)}`, follow: false }),
    quickScript(`remove ${directory} if it is empty`, script`rmdir -- ${directory} 2>/dev/null || :`),
    reloadUnits,
  ];
}
