/**
 * @module What is known of a host's sshd: its configuration, and for a plan what decides about the run's own login.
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
import { askVerdict, parseVerdict } from "../shared/openssh/config-line.ts";
import { type ConfigFiles, renderConfig } from "./config.ts";
import configQuery from "./facts.sh";
import type { SshdSettings } from "./schema.ts";

export interface SshdFacts {
  readonly files: ConfigFiles;
  /** Whether a socket unit listens for sshd whose ports do not follow `Port`. */
  readonly hasFixedSocket: boolean;
  readonly isChangeUnconfirmed?: boolean;
  /** Read only for a plan of a change. */
  readonly plan?: {
    readonly database: AccountDatabase;
    readonly connection: SshConnection | undefined;
    /** What the host's sshd has against the wanted settings. */
    readonly objection: string | undefined;
  };
}

export const sshdFacts: FactQuery<SshdFacts, string, Planned<SshdSettings>> = {
  hidesResponse: true,
  subject: () => "sshd",
  buildScript: (_, acts) => buildSectionsScript(buildUnconfirmedChangeScript(acts), raw(configQuery)),
  parse(stdout) {
    const sections = parseSections(stdout);
    const [unreadable] = sections.lines("unreadable");
    if (unreadable !== undefined)
      return [
        { state: "unreadable", why: `depends on ${unreadable}, which only root can read. Set become = true` },
      ];
    const paths = sections.names.filter((name) => name.startsWith("/"));
    const files = new Map(paths.map((path) => [path, sections.lines(path)]));
    const facts = {
      files,
      hasFixedSocket: sections.has("socket"),
      isChangeUnconfirmed: hasUnconfirmedChange(sections),
    };
    return [{ state: "present", facts }];
  },
};

export const sshdFollowUp: FollowUpHooks<SshdSettings, SshdFacts> = {
  buildProbe({ settings, purpose }) {
    if (!isPlanRead(purpose) || knownSettings(settings, ["settings", "match"]) === null) return undefined;
    const verdict = askVerdict(renderConfig(settings)?.join("\n") ?? "", script`sshd -T -f /dev/stdin`);
    return {
      type: "script",
      hidesResponse: true,
      script: buildSectionsScript(
        buildAccountsScript([], []),
        connectionScript,
        script`c3x_section verdict; ${verdict}`,
      ),
    };
  },
  parse({ response: { stdout }, facts }) {
    const sections = parseSections(stdout);
    const objection = parseVerdict(sections.get("verdict") ?? "");
    return {
      ...facts,
      plan: { database: parseAccounts(sections), connection: parseConnection(sections), objection },
    };
  },
};
