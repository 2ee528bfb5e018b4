/**
 * @module Formats metrics as OpenMetrics text. Gauges have the same form in Prometheus' older text format, which
 * node_exporter reads from files.
 * Source: https://prometheus.io/docs/specs/om/open_metrics_spec/
 */
import { toUnicodeEscape } from "./lexical-rules.ts";

export type Labels = Readonly<Record<string, string>>;

/** The format only has escapes for backslashes, quotes and newlines, so other control characters become visible text. */
const quoteLabel = (value: string): string =>
  JSON.stringify(value.toWellFormed().replace(/(?!\n)\p{Cc}/gu, toUnicodeEscape));

export const formatLabels = (labels: Labels): string =>
  `{${Object.entries(labels)
    .map(([name, value]) => `${name}=${quoteLabel(value)}`)
    .join(",")}}`;

const sampleSuffixes = { info: "_info", gauge: "", counter: "_total" };

/** Returns the lines of a metric family. Each sample consists of its formatted labels and its value. */
export const formatFamily = (
  name: string,
  type: keyof typeof sampleSuffixes,
  help: string,
  samples: Iterable<readonly [string, number]>,
): readonly string[] => [
  `# TYPE ${name} ${type}`,
  `# HELP ${name} ${help}`,
  ...[...samples].map(([labels, value]) => `${name}${sampleSuffixes[type]}${labels} ${value}`),
];

/** Returns the lines of a gauge. A boolean counts as 0 or 1, and a sample without a value is left out. */
export const formatGauge = (
  name: string,
  help: string,
  samples: readonly (readonly [Labels, number | boolean | undefined])[],
): readonly string[] =>
  formatFamily(
    name,
    "gauge",
    help,
    samples.flatMap(([labels, value]) =>
      value === undefined ? [] : [[formatLabels(labels), Number(value)]],
    ),
  );

/** Converts an RFC 3339 time to the value of a `_timestamp_seconds` metric. */
export const toTimestamp = (time: string | undefined): number | undefined =>
  time === undefined ? undefined : Date.parse(time) / 1000;
