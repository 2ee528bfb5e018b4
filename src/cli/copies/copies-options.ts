/** @module Declares the argument and the options that only `conn3x copies` has. */

import { copyIdFormat } from "../../host/shell/copies/copy-store.ts";
import type { OptionSpec } from "../command-line/option.ts";
import { flag } from "../command-line/shared-options.ts";
import { transferLimitOptions } from "../fetch/fetch-options.ts";

export const copyIdArgument = {
  name: "ID",
  description: "Copy to print or fetch (default: list the copies)",
  check: (text: string) =>
    copyIdFormat.test(text)
      ? undefined
      : `must be the ID of a copy, such as 20270108T221738Z-aB3xYz, not "${text}". Run "conn3x copies" to list the IDs`,
};

export const copiesOptions = [
  {
    kind: "value",
    name: "out",
    value: "DIR",
    description: "Save the copy as the private file DIR/HOST/ID instead of printing it",
  },
  flag("show-private", "Also print a copy that is private or contains a known secret"),
  {
    kind: "value",
    name: "become-user",
    value: "USER",
    description: "Read the copies of this user, for a step that has its own become_user",
  },
  ...transferLimitOptions,
] as const satisfies readonly OptionSpec[];

export type CopiesOption = (typeof copiesOptions)[number];
