/**
 * @module Settings of `conn3x_postgresql_database`.
 */

import { number, onRemoveUnused, sameSet, string, stringList } from "../../framework/index.ts";
import { droppableState } from "../shared/dropping.ts";
import { badIdentifier, postgresqlLogin } from "../shared/psql.ts";
import { badCount, keptUnlessSet } from "../shared/settings.ts";

const letters = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]/g, "")
    .replace(/^posix$/, "c");

/** `UTF8` and `utf-8`, `en_US.UTF-8` and `en_US.utf8`. */
const equivalent = (a: string, b: string): boolean => letters(a) === letters(b);

const atCreation = { optional: true, hostEffect: false, check: badIdentifier } as const;

export type DatabaseSettings = typeof databaseSettings;

export const databaseSettings = {
  name: string({
    required: true,
    identity: true,
    description: "Its name, with letter case as written.",
    check: badIdentifier,
  }),
  owner: string({
    ...keptUnlessSet,
    description: "The role that owns it. Default for a new one: the login.",
    check: badIdentifier,
  }),
  encoding: string({
    ...atCreation,
    equivalent,
    description: "Its encoding, such as `UTF8`. Default: the template's.",
  }),
  locale: string({
    ...atCreation,
    equivalent,
    description: "Its `LC_COLLATE` and `LC_CTYPE`, such as `C.UTF-8`. Default: the template's.",
  }),
  template: string({
    ...atCreation,
    description:
      "The database that a new one is a copy of. Default: `template0` with `encoding` or `locale`, else `template1`.",
  }),
  connection_limit: number({
    ...keptUnlessSet,
    description: "Most connections at a time; -1 for any number.",
    check: badCount(-1),
  }),
  extensions: stringList({
    optional: true,
    observed: true,
    description: "Extensions that it must have, with those that they need. None is ever dropped.",
    equivalent: sameSet,
    check: (names) => names.map(badIdentifier).find(Boolean),
  }),
  state: droppableState(
    "the database is dropped with all of its data, whoever made it. The server's own databases are refused.",
  ),
  ...postgresqlLogin,
  on_remove: onRemoveUnused("the database is dropped with all of its data"),
};
