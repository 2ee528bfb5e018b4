/** @module Declares the output options of `conn3x health`. */
import { oneOf, type SingleValueOptionSpec } from "../command-line/option.ts";

export type HealthOption = SingleValueOptionSpec<"format"> | SingleValueOptionSpec<"out">;

export const healthOptions: readonly HealthOption[] = [
  {
    kind: "value",
    name: "format",
    value: "text|prometheus",
    check: oneOf("text", "prometheus"),
    description: "Output format: text (default) or metrics for Prometheus",
  },
  {
    kind: "value",
    name: "out",
    value: "FILE",
    description: "Replace this file atomically with the metrics, and print the normal output",
  },
];
