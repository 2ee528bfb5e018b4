/**
 * @module The `conn3x_wait_for` step, which waits for a port, path, command or URL on a host.
 *
 * It avoids these problems of similar tools:
 * - A token in the URL appears in messages.
 * - A host without an HTTP client waits for the full timeout.
 * - Every run waits again.
 * - A step without a condition sleeps and then succeeds (ansible/ansible#9983, ansible-modules-core#400).
 * - A single attempt that hangs exceeds the timeout (ansible/ansible#12305).
 */

import {
  at,
  type Desired,
  defineStep,
  emptyQuery,
  errorDiagnostic,
  isCertainlySet,
  type Operation,
  type Probe,
  type Problems,
  requireAccounts,
  runsWhenChanged,
  type Script,
  script,
  type ValidateRequest,
  wrapForUser,
} from "../../framework/index.ts";
import { buildHttpCheckScript, noHttpClientStatus } from "./http.ts";
import { buildPortTest } from "./port.ts";
import { type WaitConditionSettings, waitDefaults, waitForSettings } from "./schema.ts";

type DesiredWaitForSettings = Desired<WaitConditionSettings>;

const runCondition = runsWhenChanged(waitForSettings, []);

export const waitForKind = defineStep({
  name: "wait_for",
  inImage: "skip",
  awaitsHost: true,
  description:
    "Waits for a port, path, command or URL on the host. The step waits when it is first applied and whenever its settings or `triggers` change. In all other runs, the step does not check the condition. The step never modifies the host.",
  example: `step "listens" {
  wait_for {
    port    = 8080
    timeout = 60
  }
}`,
  settings: waitForSettings,
  validate: validateCondition,
  occupies: {
    id: { from: ["port", "path", "command", "http"], format: ({ settings }) => describeTarget(settings) },
    claims: ({ settings }) => (settings.command === null ? [] : requireAccounts(settings, "user", "user")),
  },
  read: { query: emptyQuery, values: () => ({}) },
  apply: (request) => (runCondition.hasToRun(request) ? [buildWaitOperation(request.desired)] : []),
});

/** Checks that the settings describe a condition, and that the settings of a URL or port are used only with one. */
export function validateCondition(request: ValidateRequest<WaitConditionSettings>): Problems {
  const { port, path, command, http } = request.config;
  if (port === null && path === null && command === null && http === null) {
    const detail =
      'Set exactly one of "port", "path", "command" and "http" to specify the condition to wait for.';
    return [
      errorDiagnostic("missing-wait-condition", "Missing wait condition", detail, { attribute: at("port") }),
    ];
  }
  const portSetting = (["process", "ip_version"] as const).find((name) => isCertainlySet(request, name));
  if (port === null && portSetting !== undefined) {
    const detail = `The setting "${portSetting}" only applies to a port, but "port" is not set. Set "port" or remove "${portSetting}".`;
    return [
      errorDiagnostic("missing-setting", 'Missing setting "port"', detail, { attribute: at(portSetting) }),
    ];
  }
  const unusedSetting = (["http_status", "http_from"] as const).find((name) => isCertainlySet(request, name));
  if (http !== null || unusedSetting === undefined) return [];
  return [
    errorDiagnostic(
      "missing-wait-url",
      "Missing URL to wait for",
      `The setting "${unusedSetting}" only applies to HTTP requests, but "http" is not set. Set "http" or remove "${unusedSetting}".`,
      {
        attribute: at(unusedSetting),
      },
    ),
  ];
}

/** Returns the port, URL or path of a condition without any credentials, for use as an ID. */
export function describeTarget({ port, path, http }: DesiredWaitForSettings): string {
  if (port !== null) return `TCP port ${port}`;
  if (http !== null) return redactUrl(http);
  return path !== null ? path : "command";
}

/** Returns the operation that polls a condition until it is met. */
export function buildWaitOperation(desired: DesiredWaitForSettings): Operation {
  return {
    do: "wait",
    probe: buildProbe(desired),
    interval: desired.interval ?? waitDefaults.interval,
    timeout: desired.timeout ?? waitDefaults.timeout,
    purpose: describeCondition(desired, desired.state === "absent"),
    ...(desired.http !== null ? { fatalStatus: noHttpClientStatus } : {}),
  };
}

/**
 * Removes the user name, password and query string from a URL, so that credentials do not appear in messages or in the
 * resource ID.
 */
const redactUrl = (url: string): string => url.replace(/\/\/[^/@]*@/, "//").replace(/\?.*/, "?…");

function describeCondition(desired: DesiredWaitForSettings, absent: boolean): string {
  const { port, path, http } = desired;
  if (http !== null) {
    const word = absent ? "to stop responding" : "to respond";
    return `${redactUrl(http)} ${word} with status ${desired.http_status.join(" or ")}`;
  }
  if (port !== null) {
    const socket = `TCP port ${port}${desired.ip_version ? ` (IPv${desired.ip_version})` : ""}`;
    if (desired.process) return `${desired.process} to ${absent ? "stop listening" : "listen"} on ${socket}`;
    return `${socket} to be ${absent ? "closed" : "open"}`;
  }
  if (path !== null) return `${path} to ${absent ? "be removed" : "exist"}`;
  return `the command to ${absent ? "fail" : "succeed"}`;
}

/**
 * Builds the check that is polled until the wait condition is met. With `state = "absent"`, the user's command runs in
 * a subshell, so that its result can be negated even if it calls `exit`.
 */
function buildProbe(desired: DesiredWaitForSettings): Probe {
  const { command, path, port, state } = desired;
  if (command !== null) {
    const check = state === "absent" ? `! (\n${command}\n)` : command;
    return { type: "command", script: desired.user === null ? check : wrapForUser(desired.user, check) };
  }
  if (desired.http !== null) return buildUrlProbe(desired, desired.http);
  const test = path !== null ? buildPathTest(path) : buildPortTest(port!, desired);
  return { type: "script", script: state === "absent" ? script`! { ${test}; }` : test };
}

function buildUrlProbe(desired: DesiredWaitForSettings, url: string): Probe {
  const statuses = desired.http_status;
  const wanted = desired.state !== "absent";
  return desired.http_from === "controller"
    ? { type: "url", url, statuses, wanted }
    : { type: "slow", script: buildHttpCheckScript(url, statuses, wanted), timeout: 30 };
}

const buildPathTest = (path: string): Script => script`[ -e ${path} ] || [ -L ${path} ]`;
