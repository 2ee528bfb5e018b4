/**
 * @module Settings of `conn3x_wait_for`.
 */

import {
  checkAbsolutePath,
  checkCommandUser,
  checkHttpUrl,
  hasLineBreak,
  isSameSet,
  normalizeSlashes,
  number,
  numberList,
  oneOf,
  stepTriggers,
  string,
} from "../../framework/index.ts";
import { defaultHttpStatuses } from "./http.ts";

const secondsSetting = (standard: number, description: string) =>
  number({
    optional: true,
    hostEffect: false,
    description: `${description} Defaults to ${standard}.`,
    check: (value) => (value > 0 ? undefined : "must be a number of seconds greater than 0"),
  });

/** The default values of `timeout` and `interval`, in seconds. */
export const waitDefaults = { timeout: 300, interval: 1 };

/** Checks whether two URLs are equal after normalising the case of the host name, default ports and dot segments. */
const isSameUrl = (a: string, b: string): boolean =>
  URL.canParse(a) && URL.canParse(b) && new URL(a).href === new URL(b).href;

export type WaitConditionSettings = typeof waitConditionSettings;

/** The settings that describe a condition and how long to wait for it. */
export const waitConditionSettings = {
  port: number({
    optional: true,
    oneOf: "what",
    description:
      "The TCP port to wait for. The condition is met when a process on the host listens on this port on any address. Exactly one of `port`, `path`, `command` and `http` is required.",
    check: (port, show) =>
      Number.isInteger(port) && port >= 1 && port <= 65535
        ? undefined
        : `must be a whole number from 1 to 65535${show(`, not ${port}`)}`,
  }),
  process: string({
    optional: true,
    description:
      "The name of the process that must listen on `port`, such as `nginx`, as `ps -e` shows it. Another program on the port then does not meet the condition. It requires Linux, and only root can inspect the processes of other users.",
    check: (name) =>
      /^[^/]+$/.test(name) && !hasLineBreak(name)
        ? undefined
        : "must be the name of a process, without a directory",
  }),
  ip_version: number({
    optional: true,
    description:
      "The IP version of the socket that must listen on `port`: `4` or `6`. By default, either meets the condition. A socket that accepts both versions counts as `6`. It requires Linux.",
    check: (version) => (version === 4 || version === 6 ? undefined : "must be 4 or 6"),
  }),
  path: string({
    hostPath: false,
    optional: true,
    oneOf: "what",
    equivalent: (a, b) => normalizeSlashes(a) === normalizeSlashes(b),
    description: "The absolute path to wait for. The condition is met when the path exists.",
    check: checkAbsolutePath,
  }),
  command: string({
    optional: true,
    oneOf: "what",
    description: "A shell script that the host's `/bin/sh` runs repeatedly until it exits with status 0.",
    check: (text) => (text.trim() === "" ? "must not be empty" : undefined),
  }),
  user: string({
    optional: true,
    description:
      "The user that runs `command`. Defaults to the effective user. Set it if the command runs a file that this user can modify. The other conditions ignore it.",
    check: checkCommandUser,
  }),
  http: string({
    optional: true,
    oneOf: "what",
    equivalent: isSameUrl,
    description:
      "The URL to wait for, such as `http://localhost:8080/health`. The condition is met when the response has one of the status codes in `http_status`. The response body is ignored, redirects are not followed, and TLS certificates are verified. If the host only has BusyBox wget, the URL is visible in the process list during the request.",
    check: (url, show) =>
      checkHttpUrl(
        url,
        show,
        "set http_status = [401], or use the command setting to send an authenticated request",
      ),
  }),
  http_status: numberList({
    default: defaultHttpStatuses,
    equivalent: (a, b) => isSameSet(a.map(String), b.map(String)),
    optional: true,
    description: `The HTTP status codes to wait for. Defaults to \`[${defaultHttpStatuses.join(", ")}]\`.`,
    check: (statuses) =>
      statuses.length > 0 && statuses.every((one) => Number.isInteger(one) && one >= 100 && one <= 599)
        ? undefined
        : "must be a non-empty list of whole numbers from 100 to 599",
  }),
  http_from: oneOf(["host", "controller"], {
    default: "host",
    optional: true,
    description:
      "The machine that sends the HTTP request. With `host` (the default), the host sends it using curl or wget. With `controller`, the machine that runs Conn3x sends it.",
  }),
  state: oneOf(["present", "absent"], {
    default: "present",
    optional: true,
    description:
      "The state to wait for: `present` (the default) or `absent`. `absent` waits until the port is closed, the path is gone, the command fails, or the URL returns a status outside `http_status`.",
  }),
  timeout: secondsSetting(waitDefaults.timeout, "The number of seconds to wait before the step fails."),
  interval: secondsSetting(waitDefaults.interval, "The number of seconds between checks."),
};

export const waitForSettings = { ...waitConditionSettings, triggers: stepTriggers };
