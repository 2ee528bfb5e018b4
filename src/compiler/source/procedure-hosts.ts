/**
 * @module Resolves `circuit.NAME.hosts` in the `hosts` argument of a procedure. Elsewhere, the reference omits the
 * logins, so the circuit's own definitions are copied into the procedure instead.
 */
import { type DiagnosticCallback, errorDiagnostic } from "../../diagnostics/diagnostic.ts";
import { quoted } from "../../diagnostics/quote-names.ts";
import { suggestOrListChoices } from "../../diagnostics/suggestions.ts";
import { type Attribute, type Block, type Expression, findAttribute } from "../../lang/hcl/syntax-tree.ts";
import { normaliseHosts } from "../hosts/hosts.ts";
import { rewriteExpression } from "../lower/rewrite-expression.ts";
import { buildAt } from "../lower/syntax-builder.ts";
import { getItemName } from "../overrides/merge-block.ts";
import { readCircuitName } from "../per-host/circuit-hosts-references.ts";

/**
 * Returns a procedure with the hosts of the circuits that its `hosts` argument refers to. Unless the procedure has its
 * own `ssh` settings, it also receives those of the circuit.
 *
 * @param circuits the `circuit` blocks that have hosts, reduced to their hosts and login
 */
export function withCircuitHosts(
  procedure: Block,
  circuits: readonly Block[],
  report: DiagnosticCallback,
): Block {
  const hosts = findAttribute(procedure.body, "hosts");
  if (hosts === undefined) return procedure;
  const byName = new Map(circuits.map((circuit) => [circuit.labels[0]?.value ?? "", circuit]));
  const used = new Set<Block>();
  const expression = rewriteExpression(hosts.expression, (node, bound) => {
    const name = readCircuitName(node, bound);
    if (name === undefined) return undefined;
    const circuit = byName.get(name);
    if (circuit === undefined) {
      report(unknownCircuitError(name, [...byName.keys()], node));
      return buildAt(node).broken();
    }
    used.add(circuit);
    const written = findAttribute(circuit.body, "hosts")!.expression;
    return node === hosts.expression ? written : toHostObjects(written);
  });
  const items = procedure.body.items.map((item) => (item === hosts ? { ...hosts, expression } : item));
  const login = items.some((item) => getItemName(item) === "ssh") ? [] : [...used].flatMap(listLoginItems);
  if (used.size > 1 && login.length > 0) report(severalLoginsError(hosts.expression));
  else items.push(...login);
  return { ...procedure, body: { ...procedure.body, items } };
}

const listLoginItems = ({ body }: Block): readonly (Attribute | Block)[] =>
  body.items.filter((item) => getItemName(item) !== "hosts");

/** Converts each host to an object, so that a filter can read attributes such as `groups` and `vars`. */
function toHostObjects(hosts: Expression): Expression {
  const build = buildAt(hosts);
  return build.forObject({
    keyName: "name",
    valueName: "host",
    // Errors in these hosts are reported when their own circuit is compiled.
    collection: normaliseHosts(hosts, { variables: new Map(), locals: new Map() }, () => undefined, true)
      .expression,
    key: build.path("name"),
    value: build.call("merge", build.object({ groups: build.tuple([]) }), build.path("host")),
  });
}

const unknownCircuitError = (name: string, names: readonly string[], range: Expression) =>
  errorDiagnostic(
    "unknown-circuit",
    `Unknown circuit ${quoted(name)}`,
    `No circuit with this name and a hosts argument is declared in this directory. ${suggestOrListChoices(name, names)}`,
    { range },
  );

const severalLoginsError = (range: Expression) =>
  errorDiagnostic(
    "procedure-without-ssh",
    "Missing ssh block in a procedure",
    "The hosts come from several circuits, but a procedure can inherit the ssh settings of only one. Add an ssh block to the procedure.",
    { range },
  );
