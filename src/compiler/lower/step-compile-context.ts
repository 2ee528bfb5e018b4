/** @module Defines the context in which the steps, handlers and module calls of one circuit are compiled. */
import type { DiagnosticCallback } from "../../diagnostics/diagnostic.ts";
import type { CircuitDeclaration } from "../declare/declaration.ts";
import type { DelegationHosts } from "../hosts/delegation-hosts.ts";
import type { NormalisedHosts } from "../hosts/hosts.ts";
import type { CircuitSshSecrets } from "../hosts/secrets.ts";
import type { CircuitWithHostFacts } from "./managed-paths.ts";
import type { CircuitNameScope } from "./scope.ts";

export interface StepCompileContext {
  readonly circuit: CircuitDeclaration;
  readonly hosts: NormalisedHosts;
  readonly facts: CircuitNameScope["facts"];
  readonly secrets: CircuitSshSecrets;
  readonly delegation: DelegationHosts;
  /**
   * Returns the other `circuit` blocks in the module. They are searched for managed paths that `purge` and `recurse`
   * must skip.
   */
  readonly otherCircuits: () => readonly CircuitWithHostFacts[];
  /** Returns the circuits whose handlers a command of this one affects, or undefined if it affects all or the caller decides. */
  readonly affectedCircuits: () => readonly string[] | undefined;
  readonly report: DiagnosticCallback;
}
