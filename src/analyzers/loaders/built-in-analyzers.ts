/** @module Defines the built-in analyzers and their rules. */

import { describeErrorLocation } from "../../diagnostics/internal-error.ts";
import { type LoadedAnalyzer, runRules } from "../loaded-analyzer.ts";
import { cronWithoutMailto } from "../rules/cron-without-mailto.ts";
import { databaseRestart } from "../rules/database-restart.ts";
import { firewallShutsSsh } from "../rules/firewall-shuts-ssh.ts";
import { fleetShare } from "../rules/fleet-share.ts";
import { foreignFile } from "../rules/foreign-file.ts";
import { hostKeyCheckingOff } from "../rules/host-key-checking-off.ts";
import { keyOptionsPrefix } from "../rules/key-options-prefix.ts";
import { missingHandler } from "../rules/missing-handler.ts";
import { openSudoers } from "../rules/open-sudoers.ts";
import { pipeToShell } from "../rules/pipe-to-shell.ts";
import { plainSecret } from "../rules/plain-secret.ts";
import { rootRunsUserFile } from "../rules/root-runs-user-file.ts";
import type { BuiltInRule } from "../rules/rule.ts";
import { unencryptedState } from "../rules/unencrypted-state.ts";
import { unguardedCommand } from "../rules/unguarded-command.ts";
import { unorderedLoop } from "../rules/unordered-loop.ts";
import { unpinnedPackage } from "../rules/unpinned-package.ts";
import { worldWritable } from "../rules/world-writable.ts";
import { checkFields } from "./validation.ts";

export const builtInAnalyzers: ReadonlyMap<string, readonly BuiltInRule[]> = new Map([
  [
    "security",
    [
      plainSecret,
      worldWritable,
      openSudoers,
      pipeToShell,
      hostKeyCheckingOff,
      keyOptionsPrefix,
      unencryptedState,
      rootRunsUserFile,
    ],
  ],
  [
    "reliability",
    [
      missingHandler,
      unguardedCommand,
      unpinnedPackage,
      foreignFile,
      firewallShutsSsh,
      cronWithoutMailto,
      unorderedLoop,
    ],
  ],
  ["rollout", [databaseRestart, fleetShare]],
]);

export const loadBuiltInAnalyzer = (rules: readonly BuiltInRule[]): LoadedAnalyzer => ({
  rules,
  async analyze(request) {
    if (Object.keys(request.settings).length > 0) {
      const fields = Object.assign({}, ...rules.map((rule) => rule.settings?.()));
      checkFields("The analyzer block", request.settings, fields);
    }
    return runRules(rules, request, describeErrorLocation);
  },
});
