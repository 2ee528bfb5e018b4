/** @module Evaluates the logins that circuits define for their hosts, independently of any step. */
import type { DiagnosticCallback } from "../../../diagnostics/diagnostic.ts";
import { sshBlock } from "../../../host/login/index.ts";
import { isEntries } from "../../../values/compact-entries.ts";
import { stringValue, type Value } from "../../../values/value.ts";
import type { LoadedConfiguration } from "../load-configuration.ts";
import { getEarlyScopes } from "../names/early-scopes.ts";
import { createBodyDecoder } from "../resources/body-decoder.ts";
import { evaluateCircuitHosts } from "./inventory.ts";

/** One host of a circuit. */
export interface CircuitLogin {
  readonly circuit: string;
  readonly host: string;
  /** Evaluates the `ssh` block of a step that overrides no setting. The result keeps its marks, and may be unknown. */
  evaluate(report: DiagnosticCallback): Value;
}

const loginSchema = { description: "", attributes: {}, blocks: { ssh: sshBlock } };

/** Yields the hosts of each circuit in configuration order. Circuits whose host names are unknown are omitted. */
export function* walkCircuitLogins(loaded: LoadedConfiguration): Iterable<CircuitLogin> {
  const scopes = getEarlyScopes(loaded.evalContext);
  for (const [name, { circuit, module }] of loaded.circuits) {
    const { login, range } = circuit;
    const hosts = evaluateCircuitHosts(loaded, name, scopes)?.data;
    if (login === undefined || hosts === undefined || !isEntries(hosts)) continue;
    const decoder = createBodyDecoder({ ...range, items: [login] }, loginSchema, range).blocks.get("ssh")!;
    for (const [host, value] of hosts) {
      const each = { key: stringValue(host), value };
      yield {
        circuit: name,
        host,
        evaluate: (report) => decoder.decode(scopes.scope({ each }, [], module), report),
      };
    }
  }
}
