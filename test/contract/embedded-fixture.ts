/**
 * @module Runs circuits with the real kinds and the embedded engine against an in-process demo host, to test the engine
 * and the provider core together.
 */
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { loadConfiguration } from "../../src/compiler/source/load-configuration.ts";
import { createProvider } from "../../src/core/create-provider.ts";
import type { Provider } from "../../src/core/provider.ts";
import type { Diagnostic } from "../../src/diagnostics/diagnostic.ts";
import type { ApplyOutcome } from "../../src/engine/apply-outcome.ts";
import { type RunAwaitingApply, startRun } from "../../src/engine/embedded/run.ts";
import type { Event } from "../../src/engine/event.ts";
import type { Plan } from "../../src/engine/plan.ts";
import type { RunFilterOptions } from "../../src/engine/select/selection-options.ts";
import { type DemoHost, type DemoHostOptions, startDemoHost } from "../../src/host/demo/demo-host.ts";
import { createSessionPool } from "../../src/host/ssh/session-pool.ts";
import { lockPath } from "../../src/platform/files/state-paths.ts";
import { kinds } from "../../src/resources/index.ts";

export interface EmbeddedFixture {
  readonly host: DemoHost;
  /** The directory that contains the configuration and the state. */
  readonly directory: string;
  /** The path of the state file. After a killed run, it points to a copy of the files that the run left behind. */
  readonly statePath: string;
  /** The events of the last plan or apply. */
  readonly events: Event[];
  /**
   * Plans a circuit named `web` with the host `h1`.
   * @param circuit the steps and handlers of the circuit
   */
  plan(circuit: string, more?: FixtureRunOptions): Promise<Plan>;
  apply(circuit: string, more?: FixtureRunOptions): Promise<ApplyOutcome & { readonly plan: Plan }>;
  /**
   * Simulates a killed apply. The first instance that matches `address` changes the host, but the engine never receives
   * the result.
   */
  killAfter(circuit: string, address: RegExp, more?: FixtureRunOptions): Promise<void>;
  remove(): Promise<void>;
}

export interface FixtureRunOptions {
  /** HCL to insert before the circuit, such as variables and outputs. */
  readonly before?: string;
  /** Additional settings for the circuit's `ssh` block. */
  readonly ssh?: string;
  /** The port of a proxy in front of the host. */
  readonly port?: number;
  readonly mode?: Plan["mode"];
  /** The part of the circuit that the run selects. Default: all of it. */
  readonly selection?: RunFilterOptions;
  /** The instance addresses for `-replace`. */
  readonly replace?: readonly string[];
  /** Called between plan and apply. */
  readonly between?: () => void;
  /** Interrupts the run gracefully, like Ctrl-C. */
  readonly signal?: AbortSignal;
  /** The private key file, relative to the configuration directory. */
  readonly key?: string;
}

export async function createEmbeddedFixture(options: DemoHostOptions = {}): Promise<EmbeddedFixture> {
  const host = await startDemoHost(options);
  const directory = mkdtempSync(join(tmpdir(), "conn3x-embedded-"));
  writeFileSync(join(directory, "key"), host.privateKey, { mode: 0o600 });
  let statePath = join(mkdtempSync(join(directory, "state-")), "terraform.tfstate");
  const events: Event[] = [];

  const start = async (
    circuit: string,
    more: FixtureRunOptions,
    provider: Provider,
  ): Promise<RunAwaitingApply> => {
    writeFileSync(join(directory, "web.circuit.hcl"), circuitText(host, directory, circuit, more));
    const configuration = await loadConfiguration(directory, { kinds });
    throwOnErrors(configuration.diagnostics);
    events.length = 0;
    const run = await startRun({
      configuration,
      provider,
      variables: [],
      statePath,
      mode: more.mode ?? "normal",
      refresh: true,
      lockTimeout: 0,
      events: (event) => events.push(event),
      parallelism: 10,
      ...more.selection,
      ...(more.replace && { replace: more.replace }),
      ...(more.signal && { signal: more.signal }),
    });
    if (run.plan === undefined) await run.close();
    throwOnErrors(run.diagnostics);
    return run;
  };
  const withRun = async <T>(
    circuit: string,
    more: FixtureRunOptions,
    work: (run: RunAwaitingApply, plan: Plan) => Promise<T>,
  ): Promise<T> => {
    const provider = createProvider({
      sessions: createSessionPool(),
    });
    try {
      const run = await start(circuit, more, provider);
      try {
        return await work(run, run.plan!);
      } finally {
        await run.close();
      }
    } finally {
      await provider.close();
    }
  };

  return {
    host,
    directory,
    get statePath() {
      return statePath;
    },
    events,
    plan: (circuit, more = {}) => withRun(circuit, more, async (_, plan) => plan),
    apply: (circuit, more = {}) =>
      withRun(circuit, more, async (run, plan) => {
        more.between?.();
        return { ...(await run.apply()), plan };
      }),
    async killAfter(circuit, address, more = {}) {
      // Step batches are disabled, so that the run can be suspended after any instance.
      const { stepBatches: _, ...provider } = createProvider({ sessions: createSessionPool() });
      await new Promise<void>((resolve, reject) => {
        const suspendingProvider: Provider = {
          ...provider,
          async applyResource(request) {
            const response = await provider.applyResource(request);
            const begun = events.findLast(({ kind }) => kind === "apply_start");
            if (begun?.kind !== "apply_start" || !address.test(begun.subject.address)) return response;
            resolve();
            return new Promise(() => undefined);
          },
        };
        start(circuit, more, suspendingProvider)
          .then((run) => run.apply())
          .then(() => reject(new Error("The apply finished without reaching a matching instance.")), reject);
      });
      // The suspended run could still write to its state directory, so later runs use a copy.
      const left = mkdtempSync(join(directory, "state-"));
      cpSync(dirname(statePath), left, { recursive: true });
      statePath = join(left, basename(statePath));
      rmSync(lockPath(statePath));
      await provider.close();
    },
    async remove() {
      await host.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function throwOnErrors(diagnostics: readonly Diagnostic[]): void {
  const errors = diagnostics.filter(({ severity }) => severity === "error");
  if (errors.length > 0)
    throw new Error(errors.map(({ summary, detail }) => `${summary}: ${detail}`).join("\n"));
}

const circuitText = (
  host: DemoHost,
  directory: string,
  circuit: string,
  { before = "", ssh = "", key = "key", port = host.port }: FixtureRunOptions,
): string => `${before}
circuit "web" {
  hosts = {
    h1 = { address = "${host.address}", port = ${port}, host_key = "${host.hostKey}" }
  }
  ssh {
    user             = "${host.user}"
    private_key_file = "${join(directory, key)}"
    agent            = false
    ${ssh}
  }
${circuit}
}
`;

/** Returns the summaries and details of all diagnostic events as one string. */
export const formatDiagnosticEvents = (events: readonly Event[]): string =>
  events
    .flatMap((event) =>
      event.kind === "diagnostic" ? [`${event.diagnostic.summary}\n${event.diagnostic.detail}`] : [],
    )
    .join("\n");
