/** @module Presents `host.facts.ansible` as Ansible's facts. A fact that Conn3x lacks is an error, never undefined. */

import { JinjaMarker, type JinjaValue, LazyMapping } from "../../../lang/jinja/index.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../../values/plain-data.ts";
import { getAttribute } from "./template-hosts.ts";
import { interfacesFact, isAnsibleFact, supportedFacts } from "./variable-names.ts";

/** The attributes that Ansible reports and Conn3x does not, by the path of a dictionary. */
function listMissingAttributes(path: string, fact: PlainObject): readonly string[] {
  if (path.startsWith("default_ipv")) return "prefix" in fact ? ["type"] : [];
  if (path === "selinux") return fact.status === "enabled" ? ["policyvers", "config_mode", "type"] : [];
  if (path === "python") return ["executable", "has_sslcontext", "type", "version_info"];
  if (path === "python.version") return ["releaselevel", "serial"];
  return "device" in fact ? interfaceAttributes : [];
}

const interfaceAttributes =
  `type promisc speed module pciid features timestamping hw_timestamp_filters phc_index id stp
  interfaces slaves mode miimon lacp_rate primary all_slaves_active perm_macaddress`.split(/\s+/);

const fail = (reason: string): never => {
  throw new JinjaMarker("unsupported", reason);
};

const failUnsupported = (path: string): never =>
  fail(
    `Conn3x does not gather Ansible's fact "${path}". Pass the value as a variable, for example from a query step.`,
  );

const failUnordered = (): never =>
  fail("Conn3x cannot list or print a dictionary of facts as Ansible would. Read its attributes one by one.");

function convertFact(path: string, fact: Plain): JinjaValue {
  if (Array.isArray(fact)) return fact.map((item) => convertFact(`${path}[]`, item));
  if (!isPlainObject(fact)) return typeof fact === "number" ? BigInt(Math.trunc(fact)) : (fact as JinjaValue);
  const missing = listMissingAttributes(path, fact);
  const keys = [...new Set([...Object.keys(fact), ...missing])];
  return new LazyMapping(
    (needsOrder) => (path === "env" || (needsOrder && keys.length > 1) ? failUnordered() : keys),
    (key) => {
      const value = getAttribute(fact, String(key));
      if (value !== undefined) return convertFact(`${path}.${key}`, value);
      if (path === "env")
        return fail("Of the host's environment, Conn3x gathers only HOME. Use a query step.");
      return missing.includes(String(key)) ? failUnsupported(`${path}.${key}`) : undefined;
    },
  );
}

/** The facts of one host. */
export class FactVariables {
  readonly #sources: readonly (Plain | undefined)[];
  readonly #describeAbsence: (variable: string) => string;

  /**
   * @param hosts the objects that describe the host, each of which may have some of its facts
   * @param describeAbsence returns the advice for a variable that was not passed to the template
   */
  constructor(hosts: readonly Plain[], describeAbsence: (variable: string) => string) {
    this.#sources = hosts.map((host) => getAttribute(getAttribute(host, "facts"), "ansible"));
    this.#describeAbsence = describeAbsence;
  }

  /** Returns a fact by its name without the prefix `ansible_`, or undefined if it was not passed. */
  find(name: string): JinjaValue | undefined {
    const fact = supportedFacts.has(name) ? this.#read(name) : getAttribute(this.#read(interfacesFact), name);
    return fact === undefined ? undefined : convertFact(name, fact);
  }

  /**
   * Checks that Ansible would not define a fact that {@link find} did not return.
   * @throws JinjaMarker otherwise
   */
  checkUndefined(name: string): undefined {
    if (isAnsibleFact(name) && !supportedFacts.has(name)) return failUnsupported(name);
    if (!supportedFacts.has(name) && this.#read(interfacesFact) !== undefined) return undefined;
    // The name of an interface is not quoted, because it may be computed from a secret.
    const [fact, subject] = supportedFacts.has(name)
      ? [name, `The fact "${name}" is`]
      : [interfacesFact, "This name may be a network interface, and the facts of interfaces are"];
    const advice = this.#sources.some(isPlainObject)
      ? `If host.facts.ansible has no "${fact}" on this host, pass the value as a variable. ${this.#describeAbsence(`ansible_${fact}`)}`
      : this.#sources.includes(null)
        ? 'No facts were gathered for the host. Include it in the run, and take it from circuit.NAME.hosts if you set "hosts".'
        : this.#describeAbsence(`ansible_${fact}`);
    return fail(`${subject} not available. ${advice}`);
  }

  /** Returns the variable `ansible_facts`. */
  toMapping(): LazyMapping {
    return new LazyMapping(
      (needsOrder) => (needsOrder ? failUnordered() : [...supportedFacts, "date_time"]),
      (key) => {
        const name = key === "ansible_local" ? "local" : String(key);
        return this.find(name) ?? this.checkUndefined(name);
      },
    );
  }

  #read(name: string): Plain | undefined {
    return this.#sources.map((facts) => getAttribute(facts, name)).find((fact) => fact !== undefined);
  }
}
