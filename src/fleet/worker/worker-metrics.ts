/** @module Counts the activities of a worker, and formats the counts as OpenMetrics. */
import { version } from "../../core/index.ts";
import { formatFamily, formatLabels, type Labels } from "../../values/metrics-text.ts";

export type ActivityEnd = "completed" | "failed" | "refused" | "cancelled";

export class WorkerMetrics {
  /** Each map has the formatted labels as its keys. */
  readonly #running = new Map<string, number>();
  readonly #ended = new Map<string, number>();
  readonly #seconds = new Map<string, number>();

  constructor(zones: readonly string[]) {
    for (const zone of zones) this.#running.set(formatLabels({ zone }), 0);
  }

  /** Counts an activity as running, and returns a function that ends it and returns its duration in seconds. */
  startActivity(zone: string, activity: string): (outcome: ActivityEnd) => number {
    const start = performance.now();
    add(this.#running, { zone }, 1);
    return (outcome) => {
      const seconds = Math.round(performance.now() - start) / 1000;
      add(this.#running, { zone }, -1);
      add(this.#ended, { zone, activity, outcome }, 1);
      add(this.#seconds, { zone, activity }, seconds);
      return seconds;
    };
  }

  format({ concurrency, processes }: { readonly concurrency: number; readonly processes: number }): string {
    return [
      ...formatFamily("conn3x_worker_build", "info", "The version of the worker.", [
        [formatLabels({ version }), 1],
      ]),
      ...formatFamily("conn3x_worker_concurrency", "gauge", "The maximum number of concurrent activities.", [
        ["", concurrency],
      ]),
      ...formatFamily("conn3x_worker_processes", "gauge", "The number of child processes.", [
        ["", processes],
      ]),
      ...formatFamily(
        "conn3x_worker_running_activities",
        "gauge",
        "The number of accepted activities that have not ended.",
        this.#running,
      ),
      ...formatFamily("conn3x_worker_activities", "counter", "The number of ended activities.", this.#ended),
      ...formatFamily(
        "conn3x_worker_activity_seconds",
        "counter",
        "The total duration of the ended activities.",
        this.#seconds,
      ),
      "# EOF\n",
    ].join("\n");
  }
}

function add(samples: Map<string, number>, labels: Labels, amount: number): void {
  const key = formatLabels(labels);
  samples.set(key, (samples.get(key) ?? 0) + amount);
}
