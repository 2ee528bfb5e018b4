/**
 * @module `conn3x_service_action`: what a handler with a `service` block runs (C6–C10).
 *
 * Faults of its peers that it avoids: a notification is lost when a later step fails (geerlingguy/ansible-role-postgresql#173);
 * a service that was just started is restarted (blueboxgroup/ursula#595).
 */

import { type Diagnostic, errorDiagnostic, warningDiagnostic } from "../../../diagnostics/diagnostic.ts";
import { type Script, script } from "../../../host/shell/script.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import { type ActionKind, type HostLook, hostLook, type Start } from "../../framework/kind.ts";
import type { Operation, ScriptOperation } from "../../framework/operation.ts";
import type { Found } from "../../framework/reading.ts";
import { runningService } from "../../framework/systemd-units.ts";
import { runAgainOnTriggers } from "../../framework/triggers.ts";
import { serviceFacts } from "../service/facts.ts";
import type { InitSystem, ServiceFacts } from "../service/init-system.ts";
import { initSystems, withInitSystem } from "../service/init-systems.ts";
import { noSuchService } from "../service/operate.ts";
import { serviceActionSchema } from "./schema.ts";

export const serviceActionKind: ActionKind = {
  role: "action",
  name: "service",
  type: "conn3x_service_action",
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
  schema: serviceActionSchema,
  id: { from: ["name"], of: (object) => String(object.name) },
  title: ({ name, action }) => `${name} ${action === "reload" ? "reload" : "restart"}`,
  plan: (diff, localFiles) => runAgainOnTriggers({ diff: diff as never, localFiles, localTree: undefined }),
  renewal: ({ name, action }) => ({
    what: runningService(String(name)),
    wholly: action !== "reload",
  }),
  planCheck: checkReload,
  run: runAction,
  runInParts,
};

/** A restart is possible of whatever there is. What is not running is not reloaded, and is no trouble. */
function checkReload({ name, action }: PlainObject): HostLook | undefined {
  if (action !== "reload" || typeof name !== "string") return undefined;
  const about = "conn3x_service";
  const means = (found: Found<ServiceFacts>): readonly Diagnostic[] => {
    if (found.state !== "present") return [];
    const { exists, running, canReload } = found.facts;
    if (!exists)
      return [
        errorDiagnostic("service-not-found", "No such service", noSuchService(name, found.facts), {
          attribute: at("name"),
        }),
      ];
    return running && canReload === false ? [cannotReload(name)] : [];
  };
  return hostLook({ type: about, facts: serviceFacts }, { object: { name }, about, means });
}

const cannotReload = (name: string): Diagnostic =>
  warningDiagnostic(
    "service-reload-unsupported",
    "Service cannot be reloaded",
    `${name} runs on the host and knows no reload: its unit has no ExecReload=. Unless this run changes that, reloading it will fail. Use the action restart.`,
    { attribute: at("action") },
  );

const verbOf = ({ action }: PlainObject) => (action === "reload" ? "reload" : "restart");

const nothing = () => script`:`;

const wholeAction = (init: InitSystem, want: PlainObject, fresh: Start | undefined) =>
  (fresh ? init.settle : undefined) ?? init[verbOf(want)];

function runAction(want: PlainObject, fresh?: Start): readonly Operation[] {
  if (fresh?.isComplete) return [{ ...operation(want, (init) => init.stillRuns ?? nothing), own: false }];
  return [operation(want, (init) => wholeAction(init, want, fresh))];
}

/** Not a reload: whether there is anything to watch after that is only known on the host. */
function runInParts(want: PlainObject, fresh: Start | undefined) {
  if (verbOf(want) === "reload" || fresh?.isComplete) return undefined;
  const verb = fresh ? "settle" : "restart";
  return {
    run: [operation(want, (init) => init.inParts?.[verb] ?? wholeAction(init, want, fresh))],
    watch: [operation(want, (init) => init.inParts?.watch ?? nothing)],
  };
}

/** The init system is found out by the script itself: an action asks nothing before it acts. */
function operation(
  want: PlainObject,
  scriptOf: (init: InitSystem) => (unit: string) => Script,
): ScriptOperation {
  const unit = String(want.name);
  return {
    do: "script",
    script: withInitSystem(Object.fromEntries(initSystems.map((init) => [init.name, scriptOf(init)(unit)]))),
    purpose: `${verbOf(want)} the service ${unit}`,
    own: true,
    work: `service ${unit}`,
    advice: `On the host, look at \`systemctl status ${unit}\` and \`journalctl -u ${unit}\`; without systemd, at its own log.`,
  };
}
