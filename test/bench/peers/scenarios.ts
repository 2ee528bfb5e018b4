/**
 * @module The situations that are measured. Each starts from what the one before has left.
 */
import type { LabHost } from "../../support/lab/host.ts";
import { notifyingFile, reset } from "./workload.ts";

export interface Scenario {
  readonly title: string;
  /** Whether the file that notifies gets new content. */
  readonly releases?: true;
  /** Whether a tool is to report a failure. */
  readonly fails?: true;
  /** On how many hosts, from the first, the service is to be started. */
  readonly restarts: number;
  before?(hosts: readonly LabHost[]): Promise<unknown>;
  after?(hosts: readonly LabHost[]): Promise<unknown>;
}

export const scenarios = {
  first: { title: "First apply", restarts: Infinity, before: (hosts) => Promise.all(hosts.map(reset)) },
  "no-op": { title: "Apply with no changes", restarts: 0 },
  edit: { title: "Update one file and restart the service on all hosts", releases: true, restarts: Infinity },
  drift: {
    title: "One host has drifted",
    restarts: 1,
    before: ([host]) => host!.must(`echo debug=on >>${notifyingFile}`),
  },
  down: {
    title: "One host is down",
    fails: true,
    restarts: 0,
    before: ([host]) => host!.cut(),
    after: ([host]) => host!.mend(),
  },
} as const satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;
