/** @module Passes attributes of `host` to the settings that default to them, such as the variables of an Ansible role. */

import { hiddenVariables } from "../../host/inventory/ansible-context/variable-names.ts";
import { type Expression, findAttribute, type HclBody } from "../../lang/hcl/syntax-tree.ts";
import type { StepDeclaration } from "../declare/declaration.ts";
import { buildAt, type SyntaxNodeBuilder } from "./syntax-builder.ts";

/** Returns the settings of a step, together with each omitted one that its kind declares with `fromHost`. */
export function withHostDefaults(body: HclBody, { kind, nameRange }: StepDeclaration): HclBody {
  const build = buildAt(nameRange);
  const defaults = Object.entries(kind!.schema.attributes).flatMap(([name, { fromHost, fromHostWith }]) =>
    fromHost === undefined ||
    findAttribute(body, name) ||
    (fromHostWith && !findAttribute(body, fromHostWith))
      ? []
      : build.attribute(name, fromHost === "vars" ? buildEvaluatedVars(build) : build.path("host", fromHost)),
  );
  return defaults.length === 0 ? body : { ...body, items: [...body.items, ...defaults] };
}

/** Builds `host.vars` without Conn3x's own variables, and without the Jinja of an inventory that only Ansible can evaluate. */
function buildEvaluatedVars(build: SyntaxNodeBuilder): Expression {
  const name = build.path("name");
  const isOwn = build.call("startswith", name, build.string("conn3x_"));
  const isUnevaluated = build.call(
    "can",
    build.index(build.path("host", "vars", hiddenVariables.unevaluatedNames), name),
  );
  return build.forObject({
    keyName: "name",
    valueName: "value",
    collection: build.path("host", "vars"),
    key: name,
    value: build.path("value"),
    condition: build.not(build.parentheses(build.binary(isOwn, "||", isUnevaluated))),
  });
}
