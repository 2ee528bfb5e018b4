/**
 * @module Finds the sensitive paths of an object. These are the attributes that the schema declares sensitive and the
 * attributes that could reveal a sensitive value, such as the hash of a short secret.
 */

import { isEntries } from "../compact-entries.ts";
import type { ValuePathWithMarks } from "../marks.ts";
import { memoize } from "../memoize.ts";
import { isElements } from "../nested-values.ts";
import type { Path } from "../path.ts";
import type { Value } from "../value.ts";
import { writeOnlySettings } from "./attribute-flags.ts";
import { type BlockSchema, blockEntries } from "./schema.ts";

const sensitive: ValuePathWithMarks["marks"] = new Set(["sensitive"]);

/**
 * Returns the paths of the attributes that a schema declares sensitive. Repeated blocks are skipped, because their
 * paths depend on how many blocks a resource has.
 */
export function schemaMarks(schema: BlockSchema, at: Path = []): readonly ValuePathWithMarks[] {
  const own = Object.entries(schema.attributes)
    .filter(([, attribute]) => attribute.sensitive)
    .map(([name]) => ({ path: [...at, { attribute: name }], marks: sensitive }));
  const inner = Object.entries(schema.blocks).flatMap(([name, block]) =>
    block.repeated ? [] : schemaMarks(block, [...at, { attribute: name }]),
  );
  return [...own, ...inner];
}

/**
 * Returns all paths of an object that its schema declares sensitive, including paths inside repeated blocks.
 *
 * @param type the schema together with its {@link schemaMarks}
 */
export function findSensitivePaths(
  {
    schema,
    sensitive: always,
  }: { readonly schema: BlockSchema; readonly sensitive: readonly ValuePathWithMarks[] },
  object: Value,
): readonly ValuePathWithMarks[] {
  const more = elementMarks(schema, object, []);
  return more.length === 0 ? always : [...always, ...more];
}

/** Returns the nested blocks that can contain a sensitive attribute inside a repeated block. */
const listBlocksWithRepetition = memoize(
  (schema: BlockSchema): readonly { readonly name: string; readonly block: BlockSchema }[] =>
    blockEntries(schema).flatMap(([name, block]) =>
      (block.repeated && schemaMarks(block).length > 0) || listBlocksWithRepetition(block).length > 0
        ? [{ name, block }]
        : [],
    ),
);

function elementMarks(schema: BlockSchema, object: Value, at: Path): readonly ValuePathWithMarks[] {
  if (!isEntries(object.data)) return [];
  const found: ValuePathWithMarks[] = [];
  for (const { name, block } of listBlocksWithRepetition(schema)) {
    const value = object.data.get(name);
    if (value === undefined || value.data === null || (isElements(value.data) && value.data.length === 0))
      continue;
    const full = [...at, { attribute: name }];
    if (!block.repeated) found.push(...elementMarks(block, value, full));
    else if (isElements(value.data)) {
      for (const [index, element] of value.data.entries()) {
        const here = [...full, { index }];
        found.push(...schemaMarks(block, here), ...elementMarks(block, element, here));
      }
    }
  }
  return found;
}

/** A computed attribute that is derived from other settings or could reveal them. */
interface DerivedAttribute {
  readonly from: ReadonlySet<string>;
  readonly mark: ValuePathWithMarks;
}

const derivedAttributes = memoize((schema: BlockSchema): readonly DerivedAttribute[] => {
  // An attribute that only reports whether a secret is still on the host does not reveal the secret.
  const intact = new Set(writeOnlySettings(schema).map((setting) => setting.intact));
  return Object.entries(schema.attributes).flatMap(([name, { follows = [], reveals: revealed = [] }]) =>
    follows.length + revealed.length === 0 || intact.has(name)
      ? []
      : [
          {
            from: new Set([...follows, ...revealed]),
            mark: { path: [{ attribute: name }], marks: sensitive },
          },
        ],
  );
});

/** Returns the paths of the concealed attributes, which OpenTofu and Terraform mark in every instance. */
export const concealedMarks = memoize((schema: BlockSchema): readonly ValuePathWithMarks[] =>
  Object.entries(schema.attributes)
    .filter(([, { concealed }]) => concealed)
    .map(([name]) => ({ path: [{ attribute: name }], marks: sensitive })),
);

/** Removes the marks that a state or an engine's plan has on concealed attributes. They do not indicate a secret. */
export function withoutConcealedMarks(
  schema: BlockSchema,
  marks: readonly ValuePathWithMarks[],
): readonly ValuePathWithMarks[] {
  const isConcealed = ({ path: [step] }: ValuePathWithMarks): boolean =>
    step !== undefined && "attribute" in step && schema.attributes[step.attribute]?.concealed === true;
  return marks.some(isConcealed) ? marks.filter((mark) => !isConcealed(mark)) : marks;
}

/**
 * Marks computed attributes as sensitive if they are derived from a sensitive setting, such as the hash of a secret.
 * Use the result only for display and references. If these marks were stored in the state, OpenTofu would report a
 * change. A concealed attribute is marked only by this rule, whether or not it is marked in `recorded`.
 */
export const withDerivedMarks = (
  schema: BlockSchema,
  recorded: readonly ValuePathWithMarks[],
): readonly ValuePathWithMarks[] => (recorded.length === 0 ? recorded : getMarkDeriver(schema)(recorded));

/** Most instances of a type share one list of marks. */
const getMarkDeriver = memoize((schema: BlockSchema) =>
  memoize((recorded: readonly ValuePathWithMarks[]) => deriveMarks(schema, recorded)),
);

function deriveMarks(
  schema: BlockSchema,
  recorded: readonly ValuePathWithMarks[],
): readonly ValuePathWithMarks[] {
  const marks = withoutConcealedMarks(schema, recorded);
  if (marks.length === 0) return marks;
  const following = derivedAttributes(schema).filter(({ from }) =>
    marks.some(({ path: [step] }) => step !== undefined && "attribute" in step && from.has(step.attribute)),
  );
  return following.length === 0 ? marks : [...marks, ...following.map(({ mark }) => mark)];
}
