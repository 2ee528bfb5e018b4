/**
 * @module Defines which OpenTofu expressions names such as `host` and `each` compile to in each part of a `circuit`
 * block.
 */
import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import {
  type CircuitDeclaration,
  findMembersNamed,
  type StepDeclaration,
  type StepOrModuleCall,
} from "../declare/declaration.ts";
import type { SyntaxNodeBuilder } from "./syntax-builder.ts";

/** The error to report when a name is used in a scope where it is not available. */
export interface OutOfScopeNameError {
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
}

export interface ForEachExpressionBuilders {
  readonly key: (build: SyntaxNodeBuilder) => Expression;
  readonly value: (build: SyntaxNodeBuilder) => Expression;
}

/** The context for resolving names such as `host`, `each` and `step` in one part of a `circuit` block. */
export interface CircuitNameScope {
  readonly circuit: CircuitDeclaration;
  /** The description of the enclosing block in messages, such as `step "config"`. */
  readonly where: string;
  /** The earlier steps that expressions may refer to, keyed by name. */
  readonly steps: Pick<ReadonlyMap<string, StepDeclaration>, "get"> & { keys(): Iterable<string> };
  /**
   * The names of the earlier module calls that expressions may refer to. Absent for SSH secrets and for the `ssh`
   * settings of the `circuit` block, which cannot use module outputs.
   */
  readonly modules?: Pick<ReadonlySet<string>, "has"> | undefined;
  /** The variable through which generated code accesses the current host, such as `each` in `each.value`. */
  readonly hostRoot: "each" | "host" | typeof generatedHostVariable;
  /** Builds a reference to the current host object, `{ name, address, port, …, vars }`. */
  readonly host: (build: SyntaxNodeBuilder) => Expression;
  /** Builds a reference to the name of the current host. */
  readonly hostName: (build: SyntaxNodeBuilder) => Expression;
  readonly each: ForEachExpressionBuilders | OutOfScopeNameError;
  /**
   * Builds a reference to the facts resource, whose instances are keyed by host name. If `host.facts` is not allowed in
   * this scope, this property holds the error to report instead.
   */
  readonly facts: ((build: SyntaxNodeBuilder) => Expression) | OutOfScopeNameError;
}

/**
 * The variable for the host object in generated `for` expressions. The prefix avoids collisions with user-defined
 * names.
 */
export const generatedHostVariable = "conn3x_host";

type SharedNameScopeFields = Pick<CircuitNameScope, "circuit" | "where" | "steps" | "modules" | "facts">;

/** The steps and modules that run before the current step, which may therefore refer to them. */
export type EarlierStepsAndModules = Pick<CircuitNameScope, "steps"> & {
  readonly modules: Pick<ReadonlySet<string>, "has">;
};

/** Returns a view of some of a circuit's steps and module calls. Creating it takes constant time. */
export const selectMembers = (
  circuit: CircuitDeclaration,
  isEarlier: (member: StepOrModuleCall) => boolean,
): EarlierStepsAndModules => ({
  steps: {
    get: (name) => findMembersNamed(circuit.steps, name).findLast(isEarlier),
    keys: () => new Set(circuit.steps.filter(isEarlier).map(({ name }) => name)),
  },
  modules: { has: (name) => findMembersNamed(circuit.calls, name).some(isEarlier) },
});

export const findMembersBefore = (
  { block }: StepOrModuleCall,
  circuit: CircuitDeclaration,
): EarlierStepsAndModules => selectMembers(circuit, (one) => one.block.start < block.start);

/**
 * Creates the name resolution scope for a resource with one instance per host. In it, `host` compiles to `each.value`.
 */
export function createHostScope(base: SharedNameScopeFields): CircuitNameScope {
  const host = (build: SyntaxNodeBuilder) => build.path("each", "value");
  const hostName = (build: SyntaxNodeBuilder) => build.path("each", "key");
  return { ...base, hostRoot: "each", host, hostName, each: { key: hostName, value: host } };
}

/**
 * Creates the name resolution scope for a step with `for_each`. In the generated resource, instance keys have the form
 * `HOST/KEY` and `each.value` is `{ host, key, value }`.
 */
export const createHostKeyScope = (base: SharedNameScopeFields): CircuitNameScope => ({
  ...base,
  hostRoot: "each",
  host: (build) => build.path("each", "value", "host"),
  hostName: (build) => build.path("each", "value", "host", "name"),
  each: {
    key: (build) => build.path("each", "value", "key"),
    value: (build) => build.path("each", "value", "value"),
  },
});

const hostVariable = {
  hostRoot: "host",
  host: (build: SyntaxNodeBuilder) => build.path("host"),
  hostName: (build: SyntaxNodeBuilder) => build.path("host", "name"),
} as const;

/**
 * Creates the name resolution scope for a step's `for_each` argument. The argument is evaluated once per host, so it
 * can use `host` but not `each`.
 */
export const createForEachScope = (base: SharedNameScopeFields): CircuitNameScope => ({
  ...base,
  ...hostVariable,
  each: {
    code: "reference-not-allowed",
    summary: '"each" cannot be used in for_each',
    detail:
      'The "each" object is defined by for_each, so it cannot be used in the for_each expression itself. Use "host" to refer to the current host.',
  },
});

/**
 * Creates the name resolution scope for SSH secrets, which move to the provider configuration. They can refer to
 * `host`, but not to steps or facts, because the provider is configured before any resource exists.
 */
export const createSecretScope = (
  base: Pick<SharedNameScopeFields, "circuit" | "where">,
  ownKeys: boolean,
): CircuitNameScope => ({
  ...base,
  ...hostVariable,
  steps: new Map(),
  each: ownKeys
    ? {
        code: "reference-not-allowed",
        summary: '"each" cannot be used in a login secret here',
        detail:
          'All for_each instances of a step share the same login secrets on a host. Use "host" to refer to the current host.',
      }
    : { key: hostVariable.hostName, value: hostVariable.host },
  facts: {
    code: "reference-not-allowed",
    summary: '"host.facts" cannot be used to log in',
    detail:
      "Facts are gathered after Conn3x logs in to the host, so the connection settings cannot use them. Put the required values in the host's vars instead.",
  },
});

/**
 * Creates the name resolution scope for settings, such as `ssh`, that each step and handler inherits from its `circuit`
 * block. In these settings, `each` refers to the host even if the step sets `for_each`.
 */
export const createCircuitScope = (member: CircuitNameScope): CircuitNameScope => ({
  ...member,
  where: "the circuit",
  steps: new Map(),
  modules: undefined,
  each: { key: member.hostName, value: member.host },
  facts: {
    code: "reference-not-allowed",
    summary: '"host.facts" cannot be used to log in',
    detail:
      "Facts are gathered after Conn3x logs in to the host, so the connection settings cannot use them. Put the required values in the host's vars instead.",
  },
});
