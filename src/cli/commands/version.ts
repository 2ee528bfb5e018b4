/** @module Implements `conn3x version`. */

import { version } from "../../core/index.ts";
import type { CommandContext, ExitCode } from "../command.ts";
import type { BooleanOptionSpec } from "../command-line/option.ts";

export async function runVersion({
  terminal,
  options,
}: CommandContext<BooleanOptionSpec<"json">>): Promise<ExitCode> {
  terminal.data(options.flag("json") ? versionJson() : versionText());
  return 0;
}

export const versionText = (): string => `Conn3x v${version}\non ${platform()}\n`;

const versionJson = (): string =>
  `${JSON.stringify({ conn3x_version: version, platform: platform(), node_version: process.version }, undefined, 2)}\n`;

/** Returns the platform name in OpenTofu's format, such as `linux_amd64`. */
const platform = (): string =>
  `${process.platform}_${{ x64: "amd64", ia32: "386" }[process.arch as string] ?? process.arch}`;
