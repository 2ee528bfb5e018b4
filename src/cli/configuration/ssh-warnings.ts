/**
 * @module What a person should know about logins, as warnings.
 */

import { type Diagnostic, type DiagnosticTitle, warningDiagnostic } from "../../diagnostics/diagnostic.ts";
import type { LoginWarning } from "../../host/ssh/index.ts";

/** @returns for `createSessionPool` */
export function sshWarnings(report: (diagnostics: readonly Diagnostic[]) => void): {
  readonly warn: (warning: LoginWarning) => void;
} {
  return {
    warn({ about, text }) {
      const { code, summary } = titles[about];
      report([warningDiagnostic(code, summary, text)]);
    },
  };
}

const titles: Readonly<Record<LoginWarning["about"], DiagnosticTitle>> = {
  ssh_config: { code: "ssh-config-setting-ignored", summary: "Setting of ssh_config is not honoured" },
  algorithms: { code: "weak-ssh-algorithms", summary: "Weak algorithms are allowed" },
};
