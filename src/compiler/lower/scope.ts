/**
 * @module The meaning of names in the different parts of a circuit, as expressions of plain OpenTofu.
 */
import type { Expression } from "../../lang/hcl/tree.ts";
import {
  type CircuitDeclaration,
  listStepsAndCalls,
  type StepDeclaration,
  type StepOrCall,
} from "../declare/declaration.ts";
import type { Builder } from "./build.ts";

/** The error for a name without a meaning where it is written. */
export interface UnavailableName {
  readonly code: string;
  readonly summary: string;
  readonly detail: string;
}

export interface EachBuilders {
  readonly key: (build: Builder) => Expression;
  readonly value: (build: Builder) => Expression;
}

/** The circuit with the expressions whose names are resolved. */
export interface Scope {
  readonly circuit: CircuitDeclaration;
  /** For messages: `step "config"`. */
  readonly where: string;
  /** Steps that may be referred to: the earlier ones. */
  readonly steps: ReadonlyMap<string, StepDeclaration>;
  /** Names of the circuit's modules that may be referred to: the earlier ones. Absent in the circuit's login and in secrets. */
  readonly modules?: ReadonlySet<string> | undefined;
  /** The root name in {@link host} and {@link hostName}. */
  readonly carrier: "each" | "host" | typeof generatedHostVariable;
  /** The instance's host: `{ name, address, port, …, vars }`. */
  readonly host: (build: Builder) => Expression;
  /** The name of the instance's host. */
  readonly hostName: (build: Builder) => Expression;
  readonly each: EachBuilders | UnavailableName;
  /** The resource with the facts of the hosts, by their names. */
  readonly facts: ((build: Builder) => Expression) | UnavailableName;
}

/** Name of the variable for a host in generated expressions: no user can choose it. */
export const generatedHostVariable = "conn3x_host";

type ScopeBase = Pick<Scope, "circuit" | "where" | "steps" | "modules" | "facts">;

/** The steps and modules that something may refer to. */
export type EarlierMembers = Pick<Scope, "steps"> & { readonly modules: ReadonlySet<string> };

export const indexEarlierMembers = (earlier: readonly StepOrCall[]): EarlierMembers => ({
  steps: new Map(earlier.flatMap((one) => ("call" in one ? [] : [[one.name, one] as const]))),
  modules: new Set(earlier.flatMap((one) => ("call" in one ? [one.name] : []))),
});

export const findMembersBefore = ({ block }: StepOrCall, circuit: CircuitDeclaration): EarlierMembers =>
  indexEarlierMembers(listStepsAndCalls(circuit).filter((one) => one.block.start < block.start));

/** The scope of what has one instance for each host. */
export function createHostScope(base: ScopeBase): Scope {
  const host = (build: Builder) => build.path("each", "value");
  const hostName = (build: Builder) => build.path("each", "key");
  return { ...base, carrier: "each", host, hostName, each: { key: hostName, value: host } };
}

/** The scope of a step whose instances have the keys `HOST/KEY`: `each.value` is `{ host, key, value }`. */
export const createHostKeyScope = (base: ScopeBase): Scope => ({
  ...base,
  carrier: "each",
  host: (build) => build.path("each", "value", "host"),
  hostName: (build) => build.path("each", "value", "host", "name"),
  each: {
    key: (build) => build.path("each", "value", "key"),
    value: (build) => build.path("each", "value", "value"),
  },
});

const hostVariable = {
  carrier: "host",
  host: (build: Builder) => build.path("host"),
  hostName: (build: Builder) => build.path("host", "name"),
} as const;

/** The scope of a step's `for_each`: it is compiled into a `for` over the hosts with the variable `host`. */
export const createForEachScope = (base: ScopeBase): Scope => ({
  ...base,
  ...hostVariable,
  each: {
    code: "reference-not-allowed",
    summary: '"each" cannot be used in for_each',
    detail:
      'The "each" object is defined by for_each, so it is not available in that expression. Use "host" to refer to the current host.',
  },
});

/**
 * The scope of a host's login secrets. They go to the provider's configuration, which exists before any resource, for each
 * host with the variable `host`.
 */
export const createSecretScope = (base: Pick<ScopeBase, "circuit" | "where">, ownKeys: boolean): Scope => ({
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
    detail: "Facts are gathered after the login. Put the values that the login needs in the host's vars.",
  },
});

/** The scope of a circuit's settings that are compiled into its members: `each` is the host, whatever it is in the member. */
export const createCircuitScope = (member: Scope): Scope => ({
  ...member,
  where: "the circuit",
  steps: new Map(),
  modules: undefined,
  each: { key: member.hostName, value: member.host },
  facts: {
    code: "reference-not-allowed",
    summary: '"host.facts" cannot be used to log in',
    detail: "Facts are gathered after the login. Put the values that the login needs in the host's vars.",
  },
});
