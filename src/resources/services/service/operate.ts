/**
 * @module The operations on a service, and why they may be impossible.
 */
import { type Diagnostic, errorDiagnostic } from "../../../diagnostics/diagnostic.ts";
import type { Script } from "../../../host/shell/script.ts";
import { at } from "../../../values/path.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { Start } from "../../framework/kind.ts";
import type { Operation } from "../../framework/operation.ts";
import type { Found } from "../../framework/reading.ts";
import { runningService } from "../../framework/systemd-units.ts";
import type { InitSystem, ServiceFacts } from "./init-system.ts";
import { initSystems } from "./init-systems.ts";

/** Why what is wanted cannot be had: reported while planning, and again by an apply that finds it so. */
interface Obstacle {
  readonly attribute: string;
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
}

export const noSuchService = (name: string, { similar }: ServiceFacts): string =>
  `There is no service ${name} on the host.${similar === undefined ? "" : ` Did you mean "${similar}"?`} Look for its name with \`systemctl list-unit-files\`, or install what brings it in an earlier step.`;

function obstacle(want: PlainObject, facts: ServiceFacts): Obstacle | undefined {
  const name = String(want.name);
  if (!facts.exists && (want.running === true || want.enabled === true)) {
    return {
      attribute: "name",
      code: "service-not-found",
      summary: "No such service",
      detail: noSuchService(name, facts),
    };
  }
  const staysMasked = want.masked === true || (facts.masked && want.masked !== false);
  if (staysMasked && (want.running === true || want.enabled === true)) {
    return {
      attribute: want.running === true ? "running" : "enabled",
      code: "service-masked",
      summary: "Service is masked",
      detail: `${name} is masked on the host: it can be neither started nor enabled. Set masked = false, or leave the others out.`,
    };
  }
  const starts = want.running === true && !facts.running;
  const enables = want.enabled === true && !facts.enabled;
  if (facts.maskedUntilBoot === true && (starts || enables)) {
    return {
      attribute: starts ? "running" : "enabled",
      code: "service-runtime-masked",
      summary: "Service is masked until the next boot",
      detail: `${name} is masked on the host until that boots again: it can be neither started nor enabled. Run \`systemctl unmask --runtime ${name}\` there, or leave these settings out.`,
    };
  }
  if (enables && !facts.canEnable) {
    return {
      attribute: "enabled",
      code: "service-enable-unsupported",
      summary: "Service cannot be enabled",
      detail: `${name} cannot be started at boot by itself: ${whyNotEnabled(facts)}. Leave enabled out.`,
    };
  }
  if (want.masked === true && systemOf(facts).mask === undefined) {
    return {
      attribute: "masked",
      code: "service-masking-unsupported",
      summary: "Services cannot be masked here",
      detail: `The host's services are started by ${facts.init}, which knows no masking. Use enabled = false.`,
    };
  }
  return undefined;
}

/** By systemd's word for how the unit's file is installed (systemctl(1), "is-enabled"). */
function whyNotEnabled({ fileState, also = [] }: ServiceFacts): string {
  switch (fileState) {
    case "static":
      return "it has no [Install] section that says when; something else starts it when it is needed";
    case "indirect":
      return also.length === 0
        ? "its [Install] section has no more than `Also=`; enable the unit that is named there"
        : `its [Install] section only names what is enabled with it; enable ${also.join(" and ")} instead`;
    case "generated":
      return "a generator made it, from a file of another kind, which says when it starts";
    case "transient":
      return "it was made by a running program, and is gone when it stops";
    case "alias":
      return "it is another name of a unit; enable that one";
    default:
      return "it has no [Install] section that says when, or something else starts it when it is needed";
  }
}

export function checkServicePlan(want: PlainObject, found: Found<ServiceFacts>): readonly Diagnostic[] {
  if (found.state !== "present") return [];
  const problem = obstacle(want, found.facts);
  if (problem === undefined) return [];
  return [
    errorDiagnostic(problem.code, problem.summary, problem.detail, { attribute: at(problem.attribute) }),
  ];
}

const systemOf = ({ init }: ServiceFacts): InitSystem => initSystems.find(({ name }) => name === init)!;

export function operateService(
  want: PlainObject,
  found: Found<ServiceFacts>,
  prior?: PlainObject,
): readonly Operation[] {
  const name = String(want.name);
  if (found.state !== "present") {
    const why = found.state === "absent" ? "cannot be seen" : found.why;
    return [
      {
        do: "refuse",
        code: "service-management-unavailable",
        summary: "Cannot manage the service",
        detail: `${name} ${why}.`,
      },
    ];
  }
  const { facts } = found;
  const problem = obstacle(want, facts);
  if (problem !== undefined)
    return [{ do: "refuse", code: problem.code, summary: problem.summary, detail: problem.detail }];
  const system = systemOf(facts);
  const operations: Operation[] = [];
  const differs = (setting: "running" | "enabled" | "masked") =>
    want[setting] !== null && want[setting] !== facts[setting];
  const add = (verb: string, make: ((unit: string) => Script) | undefined) => {
    if (make !== undefined) operations.push(operation(verb, name, make(name)));
  };
  if (differs("masked") && want.masked === false) add("unmask", system.unmask);
  if (differs("enabled")) {
    if (want.enabled === true) add("enable", system.enable);
    else add("disable", system.disable);
  }
  // What is starting is waited for by starting it.
  if (want.running === true && ((differs("running") && !isDone(facts, prior)) || facts.starting === true)) {
    add("start", system.start);
  } else if (want.running === false && differs("running")) add("stop", system.stop);
  if (differs("masked") && want.masked === true) add("mask", system.mask);
  return operations;
}

/** What was started once has done its work. */
const isDone = (facts: ServiceFacts, prior: PlainObject | undefined): boolean =>
  facts.idle === true && prior?.running === true;

/** One that is starting may have read already what was changed meanwhile. */
export function startsService(
  want: PlainObject,
  before: Found<ServiceFacts>,
  after: ServiceFacts,
  prior?: PlainObject,
): Start | undefined {
  if (want.running !== true || before.state !== "present") return undefined;
  if (before.facts.running || before.facts.starting || isDone(before.facts, prior)) return undefined;
  return { what: runningService(String(want.name)), isComplete: after.hasNoSocket === true };
}

const operation = (verb: string, name: string, script: Script): Operation => ({
  do: "script",
  script,
  purpose: `${verb} the service ${name}`,
  own: true,
  work: `service ${name}`,
  advice: `On the host, look at \`systemctl status ${name}\` and \`journalctl -u ${name}\`; without systemd, at its own log.`,
});

/** The settings that a service is to have when it is removed. */
export const stoppedService = (prior: PlainObject): PlainObject => ({
  ...prior,
  running: false,
  enabled: false,
  masked: null,
});

/** Only when asked to with `on_remove`: then it is stopped and starts no more. */
export function removeService(prior: PlainObject, found: Found<ServiceFacts>): readonly Operation[] {
  if (found.state !== "present" || !found.facts.exists) return [];
  return operateService(stoppedService(prior), found);
}
