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
  type Operation,
  type Probe,
  type Problems,
  runsWhenChanged,
  type Script,
  script,
  Unknown,
  type ValidateRequest,
} from "../../framework/index.ts";
import { answers, noClient } from "./http.ts";
import { standard, type WaitForSettings, waitForSettings } from "./schema.ts";

type Wait = Desired<WaitForSettings>;

const condition = runsWhenChanged(waitForSettings, []);

export const waitForKind = defineStep({
  name: "wait_for",
  description:
    "Waits for a port, path, command or URL on the host. The step waits when it is first applied and whenever its settings or `triggers` change. Other runs do not check the condition, and the step never modifies the host.",
  example: `step "listens" {
  wait_for {
    port    = 8080
    timeout = 60
  }
}`,
  settings: waitForSettings,
  validate: validateCondition,
  occupies: {
    id: { from: ["port", "path", "command", "http"], format: ({ settings }) => describe(settings) },
  },
  read: { query: emptyQuery, values: () => ({}) },
  apply: (request) => (condition.hasToRun(request) ? [wait(request.desired)] : []),
});

function validateCondition({ config, isSet }: ValidateRequest<WaitForSettings>): Problems {
  const { port, path, command, http } = config;
  if (port === null && path === null && command === null && http === null) {
    const detail =
      'Set exactly one of "port", "path", "command" and "http" to specify the condition to wait for.';
    return [
      errorDiagnostic("missing-wait-condition", "Missing wait condition", detail, { attribute: at("port") }),
    ];
  }
  const idle = (["http_status", "http_from"] as const).find(
    (name) => isSet(name) && !(config[name] instanceof Unknown),
  );
  if (http !== null || idle === undefined) return [];
  return [
    errorDiagnostic(
      "missing-wait-url",
      "Missing URL to wait for",
      `The setting "${idle}" only applies to HTTP requests, but "http" is not set. Set "http" or remove "${idle}".`,
      {
        attribute: at(idle),
      },
    ),
  ];
}

function describe({ port, path, http }: Wait): string {
  if (port !== null) return `TCP port ${port}`;
  if (http !== null) return withoutLogin(http);
  return path !== null ? path : "command";
}

function wait(desired: Wait): Operation {
  return {
    do: "wait",
    question: question(desired),
    interval: desired.interval ?? standard.interval,
    timeout: desired.timeout ?? standard.timeout,
    purpose: purpose(desired, desired.state === "absent"),
    ...(desired.http !== null ? { fatalStatus: noClient } : {}),
  };
}

/**
 * Removes the user information and the query string from a URL, so that credentials do not appear in messages or in the
 * ID.
 */
const withoutLogin = (url: string): string => url.replace(/\/\/[^/@]*@/, "//").replace(/\?.*/, "?…");

function purpose(desired: Wait, absent: boolean): string {
  const { port, path, http } = desired;
  if (http !== null) {
    const word = absent ? "to stop responding" : "to respond";
    return `${withoutLogin(http)} ${word} with status ${desired.http_status.join(" or ")}`;
  }
  if (port !== null) return `TCP port ${port} to be ${absent ? "closed" : "open"}`;
  if (path !== null) return `${path} to ${absent ? "be removed" : "exist"}`;
  return `the command to ${absent ? "fail" : "succeed"}`;
}

/**
 * Builds the probe that succeeds once the wait condition is met. A negated user command runs in a subshell, so that an
 * `exit` in it does not end the script.
 */
function question(desired: Wait): Probe {
  const { command, path, port, state } = desired;
  if (command !== null) {
    return { type: "command", script: state === "absent" ? `! (\n${command}\n)` : command };
  }
  if (desired.http !== null) return urlQuestion(desired, desired.http);
  const test = path !== null ? exists(path) : listens(port!);
  return { type: "script", script: state === "absent" ? script`! { ${test}; }` : test };
}

function urlQuestion(desired: Wait, url: string): Probe {
  const statuses = desired.http_status;
  const wanted = desired.state !== "absent";
  return desired.http_from === "controller"
    ? { type: "url", url, statuses, wanted }
    : { type: "slow", script: answers(url, statuses, wanted), timeout: 30 };
}

const exists = (path: string): Script => script`[ -e ${path} ] || [ -L ${path} ]`;

/**
 * Returns a script that tests whether a TCP port is listening. It matches state 0A in `/proc/net/tcp` (proc(5)), and
 * falls back to netstat.
 */
const listens = (port: number): Script => script`if [ -r /proc/net/tcp ]; then
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | grep -q ${`^ *[0-9]*: [0-9A-F]*:${hexadecimal(port)} [0-9A-F]*:0000 0A `}
else netstat -an | grep -q ${`^tcp.*[.:]${port} .*LISTEN`}; fi`;

const hexadecimal = (port: number): string => port.toString(16).toUpperCase().padStart(4, "0");
