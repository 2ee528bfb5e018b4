/**
 * @module Reads the sshd configuration of a host. During planning, it also reads the data that is needed to detect a
 * lockout.
 */

import {
  type AccountDatabase,
  buildAccountsScript,
  buildSectionsScript,
  buildUnconfirmedChangeScript,
  connectionScript,
  type FactQuery,
  type FollowUpHooks,
  hasUnconfirmedChange,
  isPlanRead,
  knownSettings,
  type Planned,
  parseAccounts,
  parseConnection,
  parseSections,
  raw,
  type SshConnection,
  script,
} from "../../framework/index.ts";
import { buildConfigCheckScript, parseConfigErrors } from "../shared/openssh/config-line.ts";
import { getDropInPath, renderConfig, type SshdConfigLinesByPath } from "./config.ts";
import configQuery from "./facts.sh";
import type { SshdSettings } from "./schema.ts";
import { buildSimulationScript, parseSimulation } from "./simulation.ts";
import { buildTraceScript, parseTrace, type SshdTrace, traceArguments } from "./trace.ts";

export interface SshdFacts {
  readonly files: SshdConfigLinesByPath;
  /** The path of the step's drop-in file. */
  readonly dropInPath: string;
  /** How sshd reads the current configuration. */
  readonly trace: SshdTrace;
  /** How sshd would read the configuration with the desired drop-in. It is only fetched before a change. */
  readonly simulation?: SshdTrace;
  /** Whether sshd is activated by a systemd socket unit that ignores the `Port` option. */
  readonly hasFixedSocket: boolean;
  /**
   * Additional host data for plan-time checks, such as lockout detection. It is only fetched when a change is planned.
   */
  readonly plan?: {
    readonly database: AccountDatabase;
    readonly connection: SshConnection | undefined;
    /** The error message from sshd on the host if it rejected the desired settings. */
    readonly configError: string | undefined;
  };
}

export const sshdFacts: FactQuery<SshdFacts, string, Planned<SshdSettings>> = {
  hidesResponse: true,
  subject: getDropInPath,
  buildScript: (_, isApplying) =>
    buildSectionsScript(
      buildUnconfirmedChangeScript(isApplying),
      raw(configQuery),
      script`c3x_section trace; ${buildTraceScript(script`sshd ${traceArguments.split(" ")}`)}`,
    ),
  parse(stdout, dropInPaths) {
    const sections = parseSections(stdout);
    const [unreadable] = sections.lines("unreadable");
    if (unreadable !== undefined)
      return dropInPaths.map(() => ({
        state: "unreadable",
        why: `depends on ${unreadable}, which only root can read. Set become = true`,
      }));
    const paths = sections.names.filter((name) => name.startsWith("/"));
    const files = new Map(paths.map((path) => [path, sections.lines(path)]));
    const facts = {
      files,
      trace: parseTrace(sections.lines("trace")),
      hasFixedSocket: sections.has("socket"),
    };
    return dropInPaths.map((dropInPath) => ({
      state: "present",
      facts: { ...facts, dropInPath },
      isUnconfirmed: hasUnconfirmedChange(sections),
    }));
  },
};

export const sshdFollowUp: FollowUpHooks<SshdSettings, SshdFacts> = {
  buildProbe({ settings, facts, purpose, isRemoval }) {
    const precedesChange = isPlanRead(purpose) || (purpose === "act" && !isRemoval);
    if (!precedesChange || knownSettings(settings, ["settings", "match"]) === null) return undefined;
    const checkScript = buildConfigCheckScript(
      renderConfig(settings)?.join("\n") ?? "",
      script`sshd -T -f /dev/stdin`,
    );
    const planQueries = [
      buildAccountsScript([], []),
      connectionScript,
      script`c3x_section verdict; ${checkScript}`,
    ];
    return {
      type: "script",
      hidesResponse: true,
      script: buildSectionsScript(
        ...(isPlanRead(purpose) ? planQueries : []),
        script`c3x_section simulation; ${buildSimulationScript(facts.files, settings)}`,
      ),
    };
  },
  parse({ response: { stdout }, facts }) {
    const sections = parseSections(stdout);
    const simulation = parseSimulation(sections.lines("simulation"), facts.files, facts.dropInPath);
    const verdict = sections.get("verdict");
    if (verdict === undefined) return { ...facts, simulation };
    const configError = parseConfigErrors(verdict);
    return {
      ...facts,
      simulation,
      plan: { database: parseAccounts(sections), connection: parseConnection(sections), configError },
    };
  },
};
