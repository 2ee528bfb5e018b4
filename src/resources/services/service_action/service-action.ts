/**
 * @module Defines `conn3x_service_action`, the resource that implements a handler with a `service` block (rules C6–C10).
 *
 * It avoids these bugs of similar tools:
 * - A notification is lost when a later step fails (geerlingguy/ansible-role-postgresql#173).
 * - A service is restarted although it was just started (blueboxgroup/ursula#595).
 */

import type { HandlerNeed, PlannedClaims, RunRequest } from "../../framework/index.ts";
import {
  actionTriggers,
  at,
  checkAccountName,
  type Diagnostic,
  defineAction,
  defineHostCheck,
  errorAt,
  findServicesByUnit,
  getUnitKey,
  type HostCheck,
  listClaimedNames,
  markPersistentIfMisspelled,
  needRunningUnit,
  networkRollbackSettings,
  number,
  type Operation,
  oneOf,
  pathKey,
  propertyKey,
  type ReadResult,
  reportSkipped,
  runAgainOnTriggers,
  runningServiceKey,
  type Script,
  type ServiceStart,
  type Settings,
  script,
  string,
  Unknown,
  type ValidateRequest,
  warningDiagnostic,
} from "../../framework/index.ts";
import { serviceFacts } from "../service/facts.ts";
import type { InitSystem, ServiceFacts } from "../service/init-system.ts";
import { initSystems, withInitSystem } from "../service/init-systems.ts";
import { withSshdConfigCheck } from "../service/lockout.ts";
import { serviceName } from "../service/name-setting.ts";
import { describeMissingService } from "../service/operations.ts";
import { skipStoppedService } from "../service/skip-scripts.ts";
import { qualifyName, runInScope, startManager } from "../service/user-scope.ts";
import { unitDirectory } from "../systemd_unit/facts.ts";

type ServiceActionSettings = typeof actionSettings;

const actionSettings = {
  name: { ...serviceName("Changing only this setting does not run the handler."), hostEffect: false },
  user_scope: string({
    optional: true,
    hostEffect: false,
    description:
      "The user whose own systemd manager has the service. If that manager is not running, a restart enables lingering for the user. Changing only this setting does not run the handler.",
    check: checkAccountName,
  }),
  action: oneOf(["restart", "reload"], {
    required: true,
    hostEffect: false,
    description:
      "The action to perform: `restart` or `reload`. Restarting a socket unit also restarts the service that it activates, if that service is running. Restarting a service also restarts its socket units if their unit files have changed. Changing only this setting does not run the handler.",
  }),
  timeout: number({
    optional: true,
    hostEffect: false,
    description:
      "The time limit of the action in seconds. When it expires, the handler fails, and systemd continues its job. Defaults to `command_timeout` in the `ssh` settings, or else to 300 if the handler may restore files.",
    check: (seconds) => (seconds > 0 ? undefined : "must be a number of seconds greater than 0"),
  }),
  ...networkRollbackSettings,
  triggers: actionTriggers,
};

const serviceReader = { type: "conn3x_service", read: { query: serviceFacts } };

type ResolvedServiceActionSettings = Settings<ServiceActionSettings>;

export const serviceActionKind = defineAction({
  name: "service",
  inImage: "skip",
  description:
    "Restarts or reloads a service. As a standalone resource, the handler runs on creation and whenever `triggers` changes. The handler fails if systemd reports that the service failed within one second of the action. For a reload, the plan warns if the name looks misspelled or the service does not support reloading. For a restart, the plan does not read the host.\n\nThe handler is skipped if the configuration stops, masks or removes the service, and otherwise fails if the service does not exist. A reload is skipped if the service is stopped, or if the run's previous operation on the host restarted it. With systemd, if the previous operation was a step that started the service, the handler only checks that it keeps running. If the handler is deleted or disabled together with a step that notifies it, it runs once more for a running service.",
  example: `step "config" {
  file {
    path    = "/etc/nginx/nginx.conf"
    content = "# \${host.name}\\n"
  }
  notify = [handler.reload]
}

handler "reload" {
  service {
    name   = "nginx"
    action = "reload"
  }
}`,
  settings: actionSettings,
  id: { from: ["name", "user_scope"], format: ({ settings }) => qualifyName(settings.name, settings) },
  plan: { modify: runAgainOnTriggers, check: checkReload },
  needs: listNeeds,
  finalRun: needRunningService,
  run(request) {
    const [settings, { started, restoresFiles }] = [withRequestedAction(request), request];
    return restoresFiles && settings.action === "reload" && !started
      ? reloadAndWatch(settings)
      : runAction(settings, started);
  },
  runInParts: (request) => runInParts(withRequestedAction(request), request.started),
  checkBusy: ({ settings }) =>
    actionOperations(
      settings,
      ({ isStarting }) =>
        (unit) =>
          script`if ${isStarting?.(unit) ?? "false"}; then ${reportSkipped("the service is still starting")}; fi`,
    ),
  restarts: ({ settings }) => ({
    serviceKey: runningServiceKey(qualifyName(settings.name, settings)),
    isRestart: settings.action !== "reload",
  }),
  display: {
    title: ({ settings }) =>
      `${qualifyName(String(settings.name), settings)} ${settings.action === "reload" ? "reload" : "restart"}`,
  },
});

/**
 * Returns a plan-time check for a handler that reloads a service. The service must exist, and must support reloading if
 * it is running. Handlers that restart a service are not checked.
 */
function checkReload({
  config: { name, action, user_scope },
}: ValidateRequest<ServiceActionSettings>): HostCheck | undefined {
  if (action !== "reload" || typeof name !== "string" || user_scope instanceof Unknown) return undefined;
  const evaluate = (
    found: ReadResult<ServiceFacts>,
    plannedClaims?: PlannedClaims,
  ): readonly Diagnostic[] => {
    if (found.state !== "present") return [];
    const { exists, running, canReload, similar } = found.facts;
    if (!exists) {
      // The plan hides ordinary errors of a handler, because the step that notifies it always changes the host.
      const mayBeInstalled = ["package", "unit"].some(
        (type) => listClaimedNames(plannedClaims, type).size > 0,
      );
      const error = missingServiceError(name, found.facts);
      return [markPersistentIfMisspelled(similar !== undefined && !mayBeInstalled, error)];
    }
    return running && canReload === false ? [reloadUnsupportedWarning(name)] : [];
  };
  return defineHostCheck(serviceReader, { object: { name, user_scope }, evaluate });
}

const missingServiceError = (name: string, facts: ServiceFacts): Diagnostic =>
  errorAt("name", "service-not-found", "Service not found", describeMissingService(name, facts));

/** An action begins with a daemon-reload, after which a running unit without a file is not found. */
const isAvailable = ({ exists, isDeleted }: ServiceFacts): boolean => exists && !isDeleted;

function listNeeds({
  config: { name, user_scope },
}: ValidateRequest<ServiceActionSettings>): readonly HandlerNeed[] {
  if (typeof name !== "string" || user_scope instanceof Unknown) return [];
  const evaluate = (found: ReadResult<ServiceFacts>) =>
    found.state === "present" && !isAvailable(found.facts) ? [missingServiceError(name, found.facts)] : [];
  const unit = qualifyName(name, { user_scope });
  return [
    { claims: [needRunningUnit(unit)], reason: "the configuration stops the service" },
    {
      claims: [
        { key: propertyKey([getUnitKey(unit)], "masked"), role: "needs", value: "false", setting: "name" },
      ],
      reason: "the configuration masks the service",
    },
    // The files of a package are not known in the plan, but most services have the name of their package.
    ...[
      needUnit(unit),
      [{ key: [`package:${name.replace(/\.service$/, "")}`], role: "needs", setting: "name" } as const],
    ].map((claims) => ({
      claims,
      reason: "the service does not exist",
      check: defineHostCheck(serviceReader, { object: { name, user_scope }, evaluate }),
    })),
  ];
}

/** Returns the claims on the keys under which a step can supply or manage a service. */
function needUnit(name: string): HandlerNeed["claims"] {
  const files = [name, `${name}.service`].map((file) => pathKey(`${unitDirectory}/${file}`));
  return [[getUnitKey(name)], ...files].map((key) => ({ key, role: "needs", setting: "name" }));
}

/** A restart would start a stopped service, which the final run of a handler must not do. */
function needRunningService({
  config: { name, user_scope },
}: ValidateRequest<ServiceActionSettings>): HandlerNeed | undefined {
  if (typeof name !== "string" || user_scope instanceof Unknown) return undefined;
  const reason = "the service is not running";
  const evaluate = (found: ReadResult<ServiceFacts>) =>
    found.state === "present" && !(isAvailable(found.facts) && found.facts.running)
      ? [errorAt("name", "service-not-found", "Service not found", reason)]
      : [];
  return {
    claims: needUnit(qualifyName(name, { user_scope })),
    reason,
    check: defineHostCheck(serviceReader, { object: { name, user_scope }, evaluate }),
  };
}

const reloadUnsupportedWarning = (name: string): Diagnostic =>
  warningDiagnostic(
    "service-reload-unsupported",
    "Service cannot be reloaded",
    `${name} does not support reloading, because its unit has no ExecReload= setting. The reload will fail unless this run adds that setting. Set action = "restart" instead.`,
    { attribute: at("action") },
  );

const withRequestedAction = ({
  settings,
  isRestart,
}: RunRequest<ServiceActionSettings>): ResolvedServiceActionSettings =>
  isRestart === undefined ? settings : { ...settings, action: isRestart ? "restart" : "reload" };

const noOp = () => script`:`;

const selectActionScript = (
  init: InitSystem,
  settings: ResolvedServiceActionSettings,
  fresh: ServiceStart | undefined,
) => (fresh ? init.settle : undefined) ?? init[settings.action];

function runAction(settings: ResolvedServiceActionSettings, fresh?: ServiceStart): readonly Operation[] {
  if (fresh?.isComplete) return actionOperations(settings, (init) => init.checkRunning ?? noOp, false);
  return [
    ...(settings.action === "restart" && !fresh ? startManager(settings.user_scope) : []),
    ...actionOperations(settings, (init) => selectActionScript(init, settings, fresh)),
  ];
}

/**
 * Reloads a service for a handler that restores files. A plain reload would skip a service that an earlier attempt has
 * crashed. Most reloads only send a signal, so the old configuration would pass a verification that starts at once.
 */
const reloadAndWatch = (settings: ResolvedServiceActionSettings): readonly Operation[] =>
  actionOperations(
    settings,
    ({ hasCrashed, restart, reload, checkRunning = noOp }) =>
      (unit) =>
        script`if ${hasCrashed?.(unit) ?? "false"}; then
${restart(unit)}
else
${reload(unit)}
fi || exit
sleep 1
# The check would report the action as skipped.
{
${checkRunning(unit)}
} >/dev/null`,
  );

/**
 * Splits a restart into two scripts: the restart itself, and a health check that verifies that the service stays up.
 * Reloads are not split, because reloading a stopped service is a no-op and must not trigger the health check.
 */
function runInParts(settings: ResolvedServiceActionSettings, fresh: ServiceStart | undefined) {
  if (settings.action === "reload" || fresh?.isComplete) return undefined;
  const verb = fresh ? "settle" : "restart";
  return {
    run: [
      ...(fresh ? [] : startManager(settings.user_scope)),
      ...actionOperations(
        settings,
        (init) => init.phases?.[verb] ?? selectActionScript(init, settings, fresh),
      ),
    ],
    watch: actionOperations(settings, (init) => init.phases?.watch ?? noOp),
  };
}

/**
 * Returns the operations that run a handler's action on a service. Handlers do not gather facts, so the script detects
 * the init system itself.
 */
function actionOperations(
  settings: ResolvedServiceActionSettings,
  selectScript: (init: InitSystem) => (unit: string) => Script,
  dedicatedChannel = true,
): readonly Operation[] {
  const { name: unit, user_scope, timeout } = settings;
  const loads = user_scope ? [] : findServicesByUnit(unit);
  const action = withInitSystem(
    Object.fromEntries(initSystems.map((init) => [init.name, selectScript(init)(unit)])),
  );
  return runInScope(user_scope, [
    {
      do: "script",
      script: user_scope
        ? script`[ -z "$c3x_image" ] || ${skipStoppedService}
${action}`
        : withSshdConfigCheck(unit, action),
      purpose: `${settings.action} the service ${unit}`,
      dedicatedChannel,
      work: `service ${unit}`,
      ...(loads.length > 0 && { loads }),
      ...(typeof timeout === "number" && { timeout }),
    },
  ]);
}
