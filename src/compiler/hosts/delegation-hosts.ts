/**
 * @module Lets `run_on` name a host of another circuit. Host names are often unknown at compile time, so the compiler
 * generates a local value that maps each usable name to a login. A login refers to the secrets of the circuit that
 * defines the host, so one circuit's secrets are never sent to the hosts of another.
 */

import type { Expression } from "../../lang/hcl/syntax-tree.ts";
import { dependsOnCircuitMember } from "../check/provider-dependency.ts";
import type { CircuitDeclaration, SshDeclaration } from "../declare/declaration.ts";
import { isTargetName } from "../declare/delegation.ts";
import { delegationHostsLocalName, hostsLocalName } from "../generated-names.ts";
import { createSecretScope } from "../lower/scope.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";
import type { NamedExpression } from "../model.ts";
import { type NormalisedHosts, normaliseHosts } from "./hosts.ts";
import { inferShape, type VariablesAndLocals } from "./infer-shape.ts";
import { literalString } from "./literal-expressions.ts";
import { type CircuitSshSecrets, mayHaveSecrets, planSecrets } from "./secrets.ts";
import { buildLoginObject, circuitHostTarget, externalHostTarget } from "./ssh-block.ts";

/** A circuit together with its normalised hosts. */
export interface CircuitWithHosts {
  readonly circuit: CircuitDeclaration;
  readonly hosts: NormalisedHosts;
}

/** The hosts outside a circuit that its `run_on` arguments can name. */
export interface DelegationHosts {
  /** The names of the hosts in the other circuits, as far as they are known at compile time. */
  readonly knownNames: readonly string[];
  /** Checks whether a `run_on` value may name a host of another circuit. */
  mayName(runOn: Expression): boolean;
  /**
   * Checks whether the login for a `run_on` value must be looked up in the generated local value. Secrets of two
   * circuits cannot be combined, so this is false for a step or handler with its own secrets.
   */
  needsLookup(runOn: Expression, ssh: SshDeclaration | undefined): boolean;
  /** Builds a reference to the generated local value, which {@link buildLocals} then includes. */
  reference(build: SyntaxNodeBuilder): Expression;
  /** Builds the generated local value. The result is empty unless {@link reference} has been called. */
  buildLocals(secrets: CircuitSshSecrets): readonly NamedExpression[];
}

/**
 * Finds the hosts that a circuit can delegate to.
 *
 * @param listCircuits returns all circuits of the directory. It is called only if the circuit uses `run_on`.
 */
export function findDelegationHosts(
  own: CircuitWithHosts,
  listCircuits: () => readonly CircuitDeclaration[],
  values: VariablesAndLocals,
  isModule: boolean,
): DelegationHosts {
  let others: readonly CircuitWithHosts[] | undefined;
  let isReferenced = false;
  const getOthers = () => {
    others ??= own.circuit.isCalled ? [] : listOtherCircuits(own.circuit, listCircuits(), values);
    return others;
  };
  const mayName = (runOn: Expression): boolean => {
    const text = literalString(runOn);
    if (text === undefined) return getOthers().length > 0 && (inferShape(runOn, values)?.mayBeString ?? true);
    return !own.hosts.names?.includes(text) && getOthers().some((other) => mayHaveHost(other, text));
  };
  return {
    get knownNames() {
      return getOthers().flatMap(({ hosts }) => hosts.names ?? []);
    },
    mayName,
    // The secrets of a member are stored for each of its hosts, but not for each of several targets.
    needsLookup: (runOn, ssh) =>
      (isTargetName(runOn) ? !own.circuit.isCalled : mayName(runOn)) && !mayHaveSecrets(ssh),
    reference(build) {
      isReferenced = true;
      return build.path("local", delegationHostsLocalName(own.circuit.name));
    },
    buildLocals(secrets) {
      if (!isReferenced) return [];
      const range = own.circuit.nameRange;
      const build = buildAt(range);
      const logins = getOthers().map((other) => {
        const context = { ...other, locals: values.locals, isModule, report: () => undefined };
        return buildOtherLogins(other, planSecrets(context), build);
      });
      const expression = build.call(
        "merge",
        indexOtherHosts(logins.length === 0 ? build.tuple([]) : build.call("concat", ...logins), build),
        buildOwnHosts(own, secrets, build),
      );
      return [{ name: delegationHostsLocalName(own.circuit.name), expression, range }];
    },
  };
}

/**
 * Returns the other circuits that have their own hosts. A circuit is left out if its hosts or login depend on a step,
 * because a reference to them could create a dependency cycle.
 */
const listOtherCircuits = (
  own: CircuitDeclaration,
  circuits: readonly CircuitDeclaration[],
  values: VariablesAndLocals,
): readonly CircuitWithHosts[] =>
  circuits.flatMap((circuit) => {
    const { name, hosts, ssh } = circuit;
    if (name === own.name || hosts === undefined) return [];
    const login = [...(ssh?.form === "object" ? [ssh.object] : []), ...(ssh?.settings.values() ?? [])];
    if ([hosts, ...login].some((expression) => dependsOnCircuitMember(expression, values.locals))) return [];
    // Errors in these hosts are reported when their own circuit is compiled.
    return [{ circuit, hosts: normaliseHosts(hosts, values, () => undefined) }];
  });

/** Checks whether a circuit may have the host that `HOST` or `CIRCUIT/HOST` names. */
function mayHaveHost({ circuit, hosts }: CircuitWithHosts, text: string): boolean {
  const prefix = `${circuit.name}/`;
  const name = text.startsWith(prefix) ? text.slice(prefix.length) : text;
  return !name.includes("/") && (hosts.names?.includes(name) ?? true);
}

function buildHostLogin(
  { circuit, hosts }: CircuitWithHosts,
  secrets: CircuitSshSecrets,
  build: SyntaxNodeBuilder,
): Expression {
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const sources = { member: undefined, circuit: circuit.ssh, host: circuitHostTarget(hosts, scope.host) };
  return buildLoginObject(sources, secrets.entry(undefined, sources, scope, build), scope, build);
}

/** Builds a list of `{ circuit, name, ssh }` objects, one for each host of another circuit. */
const buildOtherLogins = (
  other: CircuitWithHosts,
  secrets: CircuitSshSecrets,
  build: SyntaxNodeBuilder,
): Expression =>
  build.forTuple({
    valueName: "host",
    collection: build.path("local", hostsLocalName(other.circuit.name)),
    value: build.object({
      circuit: build.string(other.circuit.name),
      name: build.path("host", "name"),
      ssh: buildHostLogin(other, secrets, build),
    }),
  });

/** Builds the entries for the circuit's own hosts, in the form in which a module receives its caller's hosts. */
function buildOwnHosts(
  own: CircuitWithHosts,
  secrets: CircuitSshSecrets,
  build: SyntaxNodeBuilder,
): Expression {
  const { circuit, hosts } = own;
  const scope = createSecretScope({ circuit, where: "the circuit" }, false);
  const outside = { member: undefined, circuit: circuit.ssh, host: externalHostTarget(hosts, scope.host) };
  return build.forObject({
    valueName: "host",
    collection: build.path("local", hostsLocalName(circuit.name)),
    key: build.path("host", "name"),
    value: build.object({
      name: build.path("host", "name"),
      address: build.path("host", "address"),
      ssh: buildHostLogin(own, secrets, build),
      circuit_ssh: buildLoginObject(outside, secrets.sharedEntry(outside, scope, build), scope, build),
    }),
  });
}

/**
 * Indexes the hosts of other circuits by both `HOST` and `CIRCUIT/HOST`. An entry is null if several circuits define
 * the name with different logins.
 */
function indexOtherHosts(list: Expression, build: SyntaxNodeBuilder): Expression {
  const [name, logins] = [build.path("name"), build.path("logins")];
  const qualified = build.template(build.path("host", "circuit"), "/", build.path("host", "name"));
  const entries = build.forTuple({
    valueName: "host",
    collection: list,
    value: build.forTuple({
      valueName: "name",
      collection: build.tuple([build.path("host", "name"), qualified]),
      value: build.object({ name, ssh: build.path("host", "ssh") }),
    }),
  });
  const byName = build.forObject({
    valueName: "entry",
    collection: build.call("flatten", entries),
    key: build.path("entry", "name"),
    value: build.path("entry", "ssh"),
    grouped: true,
  });
  const ssh = build.index(logins, build.number(0));
  const host = build.object({ name, address: build.attributeOf(ssh, "address"), ssh });
  const isUnique = build.equal(build.call("length", logins), build.number(1));
  // Unlike a conditional, an index keeps a single login known and unmarked if the comparison is unknown or sensitive.
  const value = build.index(
    build.tuple([host, build.conditional(buildAreEqual(logins, build), host, build.nullValue())]),
    build.conditional(isUnique, build.number(0), build.number(1)),
  );
  return build.forObject({ keyName: "name", valueName: "logins", collection: byName, key: name, value });
}

/** Builds a test of whether logins are the same, apart from unset settings and the key of their secrets. */
function buildAreEqual(logins: Expression, build: SyntaxNodeBuilder): Expression {
  const text = build.call("jsonencode", build.path("value"));
  const unset = build.tuple([build.string("null"), build.string("[]")]);
  const settings = build.forObject({
    keyName: "key",
    valueName: "value",
    collection: build.call("merge", build.path("login"), build.object({ login: build.nullValue() })),
    key: build.path("key"),
    value: build.path("value"),
    condition: build.not(build.call("contains", unset, text)),
  });
  const encoded = build.forTuple({
    valueName: "login",
    collection: logins,
    value: build.call("jsonencode", settings),
  });
  return build.equal(build.call("length", build.call("distinct", encoded)), build.number(1));
}
