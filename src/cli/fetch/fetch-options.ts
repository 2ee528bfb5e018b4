/** @module Declares the argument and the options of `conn3x fetch`. */

import { posix } from "node:path";
import { parseSize } from "../../values/byte-size.ts";
import { parseDuration } from "../../values/duration.ts";
import { checkDuration, type OptionSpec, type ParsedOptions } from "../command-line/option.ts";

const defaultMaxSize = "2G";
const defaultTimeout = "30m";

export const fetchPathArgument = {
  name: "PATH",
  description: "Absolute path of a file or directory on the hosts, or a quoted glob such as '/var/log/*.log'",
  required: true,
  check: (text: string) =>
    text.startsWith("/") && !text.split("/").includes("..")
      ? undefined
      : `must be an absolute path without "..", not "${text}"`,
  read: (text: string) => posix.resolve(text),
};

export const transferLimitOptions = [
  {
    kind: "value",
    name: "max-size",
    value: "SIZE",
    description: `Maximum size of all files of one host, such as 100M or 10G (default ${defaultMaxSize})`,
    check: (text) => (parseSize(text) ? undefined : `must be a size such as 100M or 10G, not "${text}"`),
  },
  {
    kind: "value",
    name: "timeout",
    value: "DURATION",
    description: `Maximum duration of the transfer from one host, or 0 for no limit (default ${defaultTimeout})`,
    check: checkDuration,
  },
] as const satisfies readonly OptionSpec[];

export const fetchOptions = [
  {
    kind: "value",
    name: "out",
    value: "DIR",
    description: "Local directory that receives one folder per host (required)",
  },
  ...transferLimitOptions,
] as const satisfies readonly OptionSpec[];

export type FetchOption = (typeof fetchOptions)[number];

export interface TransferLimits {
  readonly maxBytes: number;
  /** The time limit in seconds, or 0 for no limit. */
  readonly timeout: number;
}

export const getTransferLimits = (
  options: ParsedOptions<(typeof transferLimitOptions)[number]>,
): TransferLimits => ({
  maxBytes: parseSize(options.value("max-size") ?? defaultMaxSize)!,
  timeout: parseDuration(options.value("timeout") ?? defaultTimeout)! / 1000,
});
