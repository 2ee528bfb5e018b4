/**
 * @module Settings of `conn3x_wait_for`.
 */

import {
  anyPath,
  checkHttpUrl,
  number,
  numberList,
  oneOf,
  sameSet,
  simplePath,
  stepTriggers,
  string,
} from "../../framework/index.ts";
import { standardStatuses } from "./http.ts";

const seconds = (standard: number, description: string) =>
  number({
    optional: true,
    hostEffect: false,
    description: `${description} Default ${standard}.`,
    check: (value) => (value > 0 ? undefined : "must be more than 0: it is a number of seconds"),
  });

/** Seconds. */
export const standard = { timeout: 300, interval: 1 };

/** By the rules for URLs: the case of the host, the port that is the default anyway, dots in the path. */
const sameUrl = (a: string, b: string): boolean =>
  URL.canParse(a) && URL.canParse(b) && new URL(a).href === new URL(b).href;

export type WaitForSettings = typeof waitForSettings;

export const waitForSettings = {
  port: number({
    optional: true,
    oneOf: "what",
    description:
      "A TCP port that something on the host listens on, whatever the address. Exactly one of `port`, `path`, `command` and `http` is needed.",
    check: (port, show) =>
      Number.isInteger(port) && port >= 1 && port <= 65535
        ? undefined
        : `must be a whole number from 1 to 65535${show(`, not ${port}`)}`,
  }),
  path: string({
    optional: true,
    oneOf: "what",
    equivalent: (a, b) => simplePath(a) === simplePath(b),
    description: "Absolute path of something that exists.",
    check: anyPath,
  }),
  command: string({
    optional: true,
    oneOf: "what",
    description: "A script for the host's `/bin/sh` that is run repeatedly until it ends with status 0.",
    check: (text) => (text.trim() === "" ? "must not be empty" : undefined),
  }),
  http: string({
    optional: true,
    oneOf: "what",
    equivalent: sameUrl,
    description:
      "A URL that answers with one of `http_status`: `http://localhost:8080/health`. The content does not matter; redirections are not followed, certificates are checked. On a host that only has busybox's wget, the URL is visible in the process list during the request.",
    check: (url, show) =>
      checkHttpUrl(url, show, "wait for http_status = [401], or for a command that logs in"),
  }),
  http_status: numberList({
    default: standardStatuses,
    equivalent: (a, b) => sameSet(a.map(String), b.map(String)),
    optional: true,
    description: `Statuses that count as an answer. Default \`[${standardStatuses.join(", ")}]\`.`,
    check: (statuses) =>
      statuses.length > 0 && statuses.every((one) => Number.isInteger(one) && one >= 100 && one <= 599)
        ? undefined
        : "must be whole numbers from 100 to 599",
  }),
  http_from: oneOf(["host", "controller"], {
    default: "host",
    optional: true,
    description:
      "Where the request is made: on the `host` (default), with its curl or wget, or on the `controller`, where Conn3x runs.",
  }),
  state: oneOf(["present", "absent"], {
    default: "present",
    optional: true,
    description:
      "`present` (default), or `absent`: nothing listens, nothing exists, the command ends with another status, the URL answers otherwise.",
  }),
  triggers: stepTriggers,
  timeout: seconds(standard.timeout, "Seconds after which the step fails."),
  interval: seconds(standard.interval, "Seconds between two looks."),
};
