/**
 * @module Rewrites a call of `ansible_inventory` with a vault password, so that OpenTofu and Terraform treat only the
 * vaulted values as sensitive, like the embedded engine.
 *
 * These engines copy the marks of the arguments to the whole result, and a provider cannot mark a part of it. The
 * rewritten call therefore requests the layout that `src/host/inventory/ansible/host-value.ts` defines, removes the mark,
 * and assembles the hosts with `sensitive` around each secret.
 */

import type { Expression, FunctionCall } from "../../lang/hcl/syntax-tree.ts";
import { inventoryLayoutDepth, isVaultedInventoryCall } from "../../secrets/index.ts";
import { buildAt, type SyntaxNodeBuilder } from "../lower/syntax-builder.ts";

/**
 * Rewrites a call of `ansible_inventory` that may have a vault password. Returns undefined for any other call.
 *
 * @param rewriteArgument rewrites each argument, which may contain a call that decrypts a file
 */
export function rewriteInventoryCall(
  call: FunctionCall,
  rewriteArgument: (argument: Expression) => Expression,
): Expression | undefined {
  if (!isVaultedInventoryCall(call)) return undefined;
  const build = buildAt(call);
  const [path, options] = call.args.map(rewriteArgument) as [Expression, Expression];
  const password = buildPasswordCopy(build.attributeOf(build.parentheses(options), "vault_password"), build);
  const overrides = build.object({
    vault_password: build.call("sensitive", build.call("try", password, build.nullValue())),
    conn3x_layout: build.keyword(true),
  });
  const layout = build.call("nonsensitive", {
    ...call,
    args: [path, build.call("merge", options, overrides)],
  });
  return bind("node", layout, buildAssembly(inventoryLayoutDepth, build), build);
}

/** Builds `[for NAME in [VALUE] : BODY][0]`, which is how HCL names an intermediate value. */
const bind = (valueName: string, value: Expression, body: Expression, build: SyntaxNodeBuilder): Expression =>
  build.index(build.forTuple({ valueName, collection: build.tuple([value]), value: body }), build.number(0));

/** Builds the value that the layout in `node` describes. HCL has no recursion, so each level is generated. */
function buildAssembly(depth: number, build: SyntaxNodeBuilder): Expression {
  const buildEntries = (part: string, valueName: string, value: Expression) =>
    build.forObject({
      keyName: "key",
      valueName,
      collection: build.path("node", part),
      key: build.path("key"),
      value,
    });
  const entries = build.call(
    "merge",
    build.path("node", "public"),
    buildEntries("secret", "secret", build.call("sensitive", build.path("secret"))),
    ...(depth > 1 ? [buildEntries("nested", "node", buildAssembly(depth - 1, build))] : []),
  );
  // A conditional would require both forms to have the same type.
  const forms = build.object({
    object: build.path("entries"),
    list: build.call("values", build.path("entries")),
  });
  return bind("entries", entries, build.index(forms, build.path("node", "form")), build);
}

const base64Alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";

/** `range` returns at most 1024 numbers, so the characters are visited in blocks. The product allows 6 KiB. */
const blocks = { count: 128, size: 64 };

/**
 * Builds a copy of the password that is not ephemeral. An ephemeral argument would make the host names ephemeral, and no
 * function removes that mark. The result of `can` has no marks, so each character of the password's base64 form is
 * identified with it. The copy is only a function argument, which is stored neither in a plan nor in the state.
 */
function buildPasswordCopy(password: Expression, build: SyntaxNodeBuilder): Expression {
  const { call, number, path } = build;
  const split = (text: Expression) => call("regexall", build.string("."), text);
  const characterAt = (position: string) => build.index(path("characters"), path(position));
  const forPositions = (valueName: string, collection: Expression, value: Expression) =>
    build.forTuple({ valueName, collection, value, condition: call("can", characterAt(valueName)) });
  const character = build.forTuple({
    valueName: "candidate",
    collection: split(build.string(base64Alphabet)),
    value: path("candidate"),
    condition: call("can", call("index", build.tuple([path("candidate")]), characterAt("position"))),
  });
  const end: Expression = {
    ...path("start"),
    kind: "binary",
    operator: "+",
    left: path("start"),
    right: number(blocks.size),
  };
  const all = forPositions(
    "start",
    call("range", number(0), number(blocks.count * blocks.size), number(blocks.size)),
    forPositions("position", call("range", path("start"), end), character),
  );
  const characters = bind("characters", split(call("base64encode", password)), all, build);
  return call("base64decode", call("join", build.string(""), call("flatten", characters)));
}
