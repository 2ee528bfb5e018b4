/** @module Declares the options of `conn3x status`. */
import { type OptionSpec, oneOf, type SingleValueOptionSpec } from "../command-line/option.ts";
import { engine, flag, htmlOutOption, json, state, variableOptions } from "../command-line/shared-options.ts";

const statusFormat: SingleValueOptionSpec<"format"> = {
  kind: "value",
  name: "format",
  value: "text|html|prometheus",
  check: oneOf("text", "html", "prometheus"),
  description: "Output format: text (default), an HTML page, or metrics for Prometheus",
};

const statusOut: typeof htmlOutOption = {
  ...htmlOutOption,
  description: "Replace this file atomically with the page or the metrics, and print the normal output",
};

export const statusOptions = [
  statusFormat,
  statusOut,
  flag("expand", "List all findings and name every host"),
  state,
  engine("Engine that manages the state"),
  ...variableOptions,
  json,
] as const satisfies readonly OptionSpec[];

export type StatusOption = (typeof statusOptions)[number];
