/** @module Declares the options of commands such as `conn3x run`, which use the hosts without a plan. */

import { splitPatterns } from "../../engine/index.ts";
import { parseHostCount } from "../../host/rollout/host-batches.ts";
import { maxReasonLength } from "../../host/shell/freeze-file.ts";
import { parseDuration } from "../../values/duration.ts";
import type { OptionSpec } from "../command-line/option.ts";
import {
  askBecomePass,
  flag,
  hostLogOptions,
  json,
  limit,
  parallelism,
  variableOptions,
} from "../command-line/shared-options.ts";
import { hostSourceOptions } from "./host-source-options.ts";

/** The options that select the hosts, control the login and choose the output format. */
export const adHocOptions = [
  ...variableOptions,
  ...hostSourceOptions,
  limit,
  parallelism("hosts"),
  flag(askBecomePass.name, `${askBecomePass.description}. With -host, it implies -become`),
  ...hostLogOptions,
  json,
] as const satisfies readonly OptionSpec[];

/** The options of `conn3x ssh`. The system's `ssh` prompts for secrets and prints the output itself. */
export const sshOptions = [...variableOptions, ...hostSourceOptions] as const satisfies readonly OptionSpec[];

/** Splits the value of `-batch` into its sizes. The list may also be written as in a `rollout` block: `[1, "25%"]`. */
export const splitBatchSizes = (text: string): readonly string[] =>
  splitPatterns([text.replace(/^\[(.*)\]$/, "$1").replaceAll('"', "")]);

/** The options of `conn3x run` that correspond to the settings of a `rollout` block. */
export const batchOptions = [
  {
    kind: "value",
    name: "batch",
    value: "SIZE",
    description:
      "Run on one batch of hosts at a time. SIZE is a number, a percentage of the selected hosts, or a list such as 1,5,25% whose last entry repeats",
    check: (text) =>
      splitBatchSizes(text).every((size) => parseHostCount(size, 0, 1) !== undefined)
        ? undefined
        : `must be a number of hosts, a percentage, or a list such as 1,5,25%, not "${text}"`,
  },
  {
    kind: "value",
    name: "max-failures",
    value: "N",
    description:
      "Number or percentage of hosts that may fail before the remaining batches are cancelled (default 0). Without -batch, each batch has one host",
    check: (text) =>
      parseHostCount(text, 0, 0) === undefined
        ? `must be a number of hosts or a percentage such as 10%, not "${text}"`
        : undefined,
  },
] as const satisfies readonly OptionSpec[];

/** The additional options of `conn3x hosts`. */
export const hostListOptions = [
  flag("vars", "Also show the variables of each host. Sensitive values are masked"),
  flag("check", "Log in to each host, and test privilege escalation if the host uses it"),
] as const satisfies readonly OptionSpec[];

/** The additional options of `conn3x freeze`. */
export const freezeOptions = [
  {
    kind: "value",
    name: "reason",
    value: "TEXT",
    description: "Reason for the freeze, which plans show and every user of the host can read (required)",
    check: (text) =>
      text.length > maxReasonLength || /\p{Cc}/u.test(text)
        ? `must be one line of at most ${maxReasonLength} characters`
        : undefined,
  },
  {
    kind: "value",
    name: "for",
    value: "DURATION",
    description: "End the freeze after this time by the host's clock, such as 30m or 2h (default: no expiry)",
    check: (text) =>
      /[smh]$/.test(text) && (parseDuration(text) ?? 0) >= 1000
        ? undefined
        : `must be a duration such as 30m or 2h, not "${text}"`,
  },
] as const satisfies readonly OptionSpec[];

export type FreezeOption = (typeof freezeOptions)[number];
export type HostListOption = (typeof hostListOptions)[number];
export type AdHocOption = (typeof adHocOptions)[number];
export type SshOption = (typeof sshOptions)[number];
export type BatchOption = (typeof batchOptions)[number];
