/** @module Resolves the variables of a Jinja template with Ansible's precedence and special variables. */

import { isIP } from "node:net";
import { evaluateVariable, JinjaMarker, type JinjaValue, LazyMapping } from "../../../lang/jinja/index.ts";
import { isPlainObject, type Plain, type PlainObject } from "../../../values/plain-data.ts";
import { unevaluatedKey } from "../../../values/unevaluated-value.ts";
import { restrictFiles } from "../ansible/inventory-value.ts";
import { FactVariables } from "./fact-variables.ts";
import { combineKeyOrders, type KeyOrders } from "./key-orders.ts";
import {
  getAttribute,
  getHostVariable,
  indexGroups,
  listGroupNames,
  listPlayHosts,
  listStrings,
} from "./template-hosts.ts";
import {
  controllerVariables,
  getFactName,
  hiddenVariables,
  isConnectionVariable,
  isWholeFloat,
  loginVariables,
  playHostVariables,
} from "./variable-names.ts";
import { withheldSecret } from "./withhold-secrets.ts";

/** The arguments of one call of `jinja` or `jinja_value`. */
export interface TemplateInputs {
  readonly variables: PlainObject;
  /** The names in `variables` that count as not set if they are null. */
  readonly optional: readonly string[];
  readonly host: PlainObject | undefined;
  /** The inventory. Without it, the groups come from `playHosts` and may be incomplete. */
  readonly hosts: PlainObject | undefined;
  readonly playHosts: PlainObject | undefined;
  readonly searchPath: readonly string[];
}

const fail = (reason: string): never => {
  throw new JinjaMarker("unsupported", reason);
};

const vaultedReason =
  "The value of this variable cannot be evaluated. The reason is not shown, because the file is encrypted. If the value is not a template, mark it with !unsafe.";

/** The variables of the template's own host, or those of one entry of `hostvars`. */
export class HostScope {
  readonly #inputs: TemplateInputs;
  /** The name of the host in `hostvars`. It is undefined in the scope of the template. */
  readonly #key: string | undefined;
  /** The objects that describe the host. Each may have only some of its variables and facts. */
  readonly #hosts: readonly Plain[];
  readonly #others: Map<string, HostScope>;
  readonly #facts: FactVariables;
  /** The key orders for `variables`, which may contain values of the host. */
  readonly #orders: KeyOrders;
  /** The key orders for the host's variables. A sorted dictionary is not listed, and must not take another's order. */
  readonly #hostOrders: KeyOrders;
  /** The results of unevaluated values. An entry is undefined while it is being evaluated. */
  readonly #results = new Map<PlainObject, JinjaValue | undefined>();

  constructor(inputs: TemplateInputs, key?: string, others = new Map<string, HostScope>()) {
    const { host, hosts, playHosts, variables } = inputs;
    this.#inputs = inputs;
    this.#key = key;
    this.#others = others;
    this.#hosts = [
      key === undefined || key === host?.name ? host : undefined,
      ...(key === undefined ? [] : [getAttribute(hosts, key), getAttribute(playHosts, key)]),
    ].filter((one) => one !== undefined);
    this.#facts = new FactVariables(this.#hosts, (variable) => this.#advise(variable, "facts"));
    const hostOrders = this.#hosts.map((one) => getHostVariable(one, hiddenVariables.keyOrder));
    this.#orders = combineKeyOrders([getAttribute(variables, hiddenVariables.keyOrder), ...hostOrders]);
    this.#hostOrders = combineKeyOrders(hostOrders);
  }

  /** Returns the value of a variable, undefined if Ansible would not define it, or a marker for an error. */
  readonly resolve = (name: string): JinjaValue | undefined => {
    try {
      return this.#find(name);
    } catch (error) {
      if (error instanceof JinjaMarker) return error;
      throw error;
    }
  };

  #find(name: string): JinjaValue | undefined {
    if (Object.values<string>(hiddenVariables).includes(name)) return undefined;
    const { variables, optional } = this.#inputs;
    const passed = this.#key === undefined ? getAttribute(variables, name) : undefined;
    const hasFloats = listStrings(getAttribute(variables, hiddenVariables.floats)).includes(name);
    if (passed !== undefined && !(passed === null && optional.includes(name)))
      return this.#convert(passed, this.#orders, hasFloats);
    const fact = getFactName(name);
    const defined = this.#findSpecial(name) ?? (fact === undefined ? undefined : this.#facts.find(fact));
    if (defined !== undefined) return defined;
    const own = this.#findHostVariable(name);
    if (own !== undefined) return this.#convert(own);
    if (fact !== undefined) return this.#facts.checkUndefined(fact);
    if (isConnectionVariable(name)) return this.#findConnectionVariable(name);
    if (controllerVariables.has(name))
      return fail(`Conn3x has no equivalent of Ansible's variable "${name}". Pass the value as a variable.`);
    return name === "ansible_managed" && this.#key === undefined ? "Ansible managed" : undefined;
  }

  #findSpecial(name: string): JinjaValue | undefined {
    if (playHostVariables.has(name) && this.#key === undefined)
      return listPlayHosts(
        this.#inputs.playHosts ?? fail(`"${name}" is not available. ${this.#advise(name, "play_hosts")}`),
      );
    switch (name) {
      case "inventory_hostname":
      case "inventory_hostname_short": {
        const full = this.#key ?? String(this.#readHost(name, "name"));
        return name === "inventory_hostname" || isIP(full) !== 0 ? full : full.split(".")[0];
      }
      case "group_names":
        return listGroupNames({ groups: this.#readHost(name, "groups") });
      case "groups":
        return this.#createGroups();
      case "hostvars":
        return this.#createHostVariables();
      case "ansible_facts":
        return this.#facts.toMapping();
      case "ansible_check_mode":
        return false;
      case "vars":
        return this.#toMapping();
      default:
        return undefined;
    }
  }

  #findHostVariable(name: string): Plain | undefined {
    const value = this.#hosts.map((host) => getHostVariable(host, name)).find((one) => one !== undefined);
    if (value !== undefined) return value;
    const declared = this.#hosts.map((host) => getAttribute(host, "var_names"));
    if (declared.some((names) => listStrings(names).includes(name)))
      return fail(
        `The host variable "${name}" was not passed to the template. ${this.#advise(name, "vars")}`,
      );
    if (declared.length > 0 && declared.every((names) => names === null))
      return fail(
        `The variables of other hosts were not passed to the template. ${this.#advise("hostvars", "vars")}`,
      );
    return undefined;
  }

  /** In `hostvars`, Ansible has only the connection variables that the inventory sets. */
  #findConnectionVariable(name: string): JinjaValue | undefined {
    const attribute =
      loginVariables.get(name) ??
      fail(
        `Conn3x has no equivalent of Ansible's connection variable "${name}". Pass the value as a variable.`,
      );
    const value = this.#readHost(name, attribute);
    if (attribute === "transport" && this.#key === undefined) return value === "local" ? "local" : "ssh";
    return value === null || value === this.#key ? undefined : this.#convert(value);
  }

  #readHost(variable: string, attribute: string): Plain {
    const value = this.#hosts.map((host) => getAttribute(host, attribute)).find((one) => one !== undefined);
    // `ansible_inventory` omits the settings that a host does not set, and its hosts have no `name`.
    const isUnset =
      this.#key !== undefined && this.#hosts.some((host) => getAttribute(host, "name") === undefined);
    if (value !== false && (value !== undefined || isUnset)) return value ?? null;
    const advice = value === false ? "Add it to the host's vars." : this.#advise(variable, attribute);
    return fail(`"${variable}" is not available. ${advice}`);
  }

  /** Returns the advice for a variable that needs an attribute that the host object or the options lack. */
  #advise(variable: string, attribute: string): string {
    const isOption = attribute.endsWith("hosts");
    if (getAttribute(this.#inputs.host, "var_names") === undefined)
      return isOption
        ? `Set the option "${attribute}".`
        : `Check that the option "${this.#key === undefined ? "host" : "hosts"}" includes "${attribute}".`;
    return `If the template has changed, run "conn3x compile". If it reads the name indirectly, add uses = ["${variable}"] to the template step.`;
  }

  #getInventory(variable: string): PlainObject {
    const { hosts, playHosts } = this.#inputs;
    return hosts ?? playHosts ?? fail(`"${variable}" is not available. ${this.#advise(variable, "hosts")}`);
  }

  /** Without the inventory, a missing group or host may exist outside the circuit. */
  #checkAbsent(subject: string): undefined {
    if (this.#inputs.hosts !== undefined) return undefined;
    return fail(
      `The hosts of this circuit do not include the ${subject}. Set "hosts" to the whole inventory, or to circuit.NAME.hosts if there are no other hosts.`,
    );
  }

  #createGroups(): LazyMapping {
    const groups = indexGroups(this.#getInventory("groups"));
    const listKeys = (needsOrder: boolean) => {
      const keys = [...groups.keys()];
      // The first two are always "all" and "ungrouped".
      if (!needsOrder || keys.length <= 3) return keys;
      return (
        this.#orders(keys) ??
        fail('The order of the groups in the inventory is not known. Use "groups | dictsort".')
      );
    };
    return new LazyMapping(listKeys, (key) => groups.get(String(key)) ?? this.#checkAbsent("group"));
  }

  #createHostVariables(): LazyMapping {
    const { host } = this.#inputs;
    const others = this.#others;
    return new LazyMapping(
      () => indexGroups(this.#getInventory("hostvars")).get("all")!,
      (key) => {
        const name = String(key);
        if (name !== host?.name && getAttribute(this.#getInventory("hostvars"), name) === undefined)
          return this.#checkAbsent("host");
        const scope = others.getOrInsertComputed(name, () => new HostScope(this.#inputs, name, others));
        return scope.#toMapping();
      },
    );
  }

  #toMapping(): LazyMapping {
    return new LazyMapping(
      () => fail("Conn3x cannot list or print all variables of a host. Read the variables one by one."),
      (key) => this.#find(String(key)),
    );
  }

  #convert(value: Plain, orders = this.#hostOrders, hasFloats = false): JinjaValue {
    if (value === withheldSecret) return new JinjaMarker("sensitive", "The value is sensitive.");
    if (hasFloats && isWholeFloat(value)) return Number(value);
    if (typeof value === "number") return Number.isInteger(value) ? BigInt(value) : value;
    if (Array.isArray(value)) return value.map((item) => this.#convert(item, orders, hasFloats));
    if (!isPlainObject(value)) return value as JinjaValue;
    const unevaluated = getAttribute(value, unevaluatedKey);
    if (isPlainObject(unevaluated)) return this.#evaluate(unevaluated);
    return new LazyMapping(
      (needsOrder) => {
        const keys = Object.keys(value).sort();
        return (needsOrder && keys.length > 1 && orders(keys)) || keys;
      },
      (key) => {
        const item = typeof key === "string" ? getAttribute(value, key) : undefined;
        return item === undefined ? undefined : this.#convert(item, orders, hasFloats);
      },
    );
  }

  #evaluate(unevaluated: PlainObject): JinjaValue {
    const { template, file, line, error, vaulted } = unevaluated;
    const origin = { file: typeof file === "string" ? file : "<variable>", line: Number(line ?? 1) };
    if (typeof template !== "string")
      return new JinjaMarker(
        "invalid",
        typeof error === "string" ? error : "The variable has no template.",
        origin,
      );
    const known = this.#results.get(unevaluated);
    if (known !== undefined) return known;
    if (this.#results.has(unevaluated))
      return new JinjaMarker(
        "invalid",
        "The value of this variable refers to itself, directly or through other variables.",
        origin,
      );
    this.#results.set(unevaluated, undefined);
    const value = evaluateVariable(template, {
      variables: this.resolve,
      ...restrictFiles(origin, this.#inputs.searchPath),
    });
    // Any part of a vaulted template may be a secret, such as a password that happens to contain braces.
    const result =
      vaulted === true && value instanceof JinjaMarker
        ? new JinjaMarker(value.kind, vaultedReason, origin)
        : value;
    this.#results.set(unevaluated, result);
    return result;
  }
}
