/**
 * @module Removes write-only credentials from a step's `ignore_changes`. An engine replaces an ignored setting with its
 * stored value, which is null for a credential, so the step would lose its login.
 */

import { type Expression, findAttribute } from "../../../lang/hcl/syntax-tree.ts";
import {
  credentialSettings,
  credentialsKeyName,
  ignoreSecretChangesName,
} from "../../../values/schema/credential-settings.ts";
import { attributeEntries, type BlockSchema, isConfigurable } from "../../../values/schema/schema.ts";
import type { KindRegistry } from "../../declare/declaration.ts";
import type { Resource } from "../../model.ts";
import { withAttribute } from "../step-or-handler.ts";
import { buildAt } from "../syntax-builder.ts";

/** Returns the resource with `ignore_secret_changes` in place of the credentials that its `ignore_changes` covers. */
export function withoutIgnoredCredentials(resource: Resource, kinds: KindRegistry): Resource {
  const { body, lifecycle } = resource;
  const ignored = findAttribute(lifecycle, "ignore_changes");
  const schema = kinds.get(resource.type)?.schema;
  if (lifecycle === undefined || ignored === undefined || schema === undefined) return resource;
  const credentials = credentialSettings(schema).flatMap(({ name }) =>
    findAttribute(body, name) ? name : [],
  );
  const build = buildAt(ignored.expression);
  const all = listIgnored(ignored.expression, schema);
  const others = all.filter((item) => !credentials.includes(getRootName(item)));
  if (others.length === all.length) return resource;
  const needsSetting =
    Object.hasOwn(schema.attributes, ignoreSecretChangesName) &&
    !findAttribute(body, ignoreSecretChangesName);
  return {
    ...resource,
    body: needsSetting
      ? withAttribute(body, build.attribute(ignoreSecretChangesName, build.keyword(true)))
      : body,
    lifecycle: {
      ...lifecycle,
      items: lifecycle.items.map((item) =>
        item === ignored ? { ...ignored, expression: build.tuple(others) } : item,
      ),
    },
  };
}

/** Returns the entries of `ignore_changes`. The keyword `all` stands for every setting and block. */
function listIgnored(expression: Expression, schema: BlockSchema): readonly Expression[] {
  if (expression.kind === "tuple") return expression.items;
  if (expression.kind !== "variable" || expression.name !== "all") return [];
  const excluded = [credentialsKeyName, ignoreSecretChangesName];
  const settings = attributeEntries(schema).flatMap(([name, attribute]) =>
    isConfigurable(attribute) && !excluded.includes(name) ? name : [],
  );
  return [...settings, ...Object.keys(schema.blocks)].map((name) => buildAt(expression).path(name));
}

function getRootName(reference: Expression): string {
  if (reference.kind === "attributeAccess") return getRootName(reference.object);
  if (reference.kind === "index") return getRootName(reference.collection);
  return reference.kind === "variable" ? reference.name : "";
}
