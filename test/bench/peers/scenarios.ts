/** @module The benchmark scenarios. Each starts from the state that the previous scenario left on the hosts. */
import type { LabHost } from "../../support/lab/host.ts";
import { notifyingFile, reset } from "./workload.ts";

export interface Scenario {
  readonly title: string;
  /** Whether the content of the file that notifies the handler changes. */
  readonly releases?: true;
  /** Whether the tool is expected to report a failure. */
  readonly fails?: true;
  /** The number of hosts, counted from the first, on which the service must be started or restarted. */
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
