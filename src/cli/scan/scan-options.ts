/** @module Declares the options of `conn3x scan`. */
import { keyFileOptions } from "../ad-hoc/host-source-options.ts";
import type { OptionSpec } from "../command-line/option.ts";
import { askBecomePass, flag, hostLogOptions, variableOptions } from "../command-line/shared-options.ts";
import { scopeOptions } from "../command-line/survey-options.ts";

export const scanOptions = [
  {
    kind: "value",
    name: "out",
    value: "DIR",
    description: "Directory to create for a new configuration, which must be new or empty (default scanned)",
  },
  ...keyFileOptions,
  {
    kind: "list",
    name: "age-recipient",
    value: "KEY",
    description: "Public age key for which to encrypt the secrets into a sops file. Can be repeated",
  },
  flag("become", "Use sudo to become root, unless the login user is root", true),
  askBecomePass,
  ...scopeOptions,
  ...variableOptions,
  ...hostLogOptions,
] as const satisfies readonly OptionSpec[];

export type ScanOption = (typeof scanOptions)[number];
