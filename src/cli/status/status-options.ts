/** @module Declares the options of `conn3x status`. */
import { type OptionSpec, oneOf, type SingleValueOptionSpec } from "../command-line/option.ts";
import { engine, flag, htmlOutOption, json, state, variableOptions } from "../command-line/shared-options.ts";

const statusFormat: SingleValueOptionSpec<"format"> = {
  kind: "value",
  name: "format",
  value: "text|html",
  check: oneOf("text", "html"),
  description: "Output format: text (default) or an HTML page",
};

export const statusOptions = [
  statusFormat,
  htmlOutOption,
  flag("expand", "List all findings and name every host"),
  state,
  engine("Engine that manages the state"),
  ...variableOptions,
  json,
] as const satisfies readonly OptionSpec[];

export type StatusOption = (typeof statusOptions)[number];
