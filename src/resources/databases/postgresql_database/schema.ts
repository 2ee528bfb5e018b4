/**
 * @module Settings of `conn3x_postgresql_database`.
 */

import { isSameSet, number, onRemoveKeepByDefault, string, stringList } from "../../framework/index.ts";
import { droppableState } from "../shared/drop-hooks.ts";
import { postgresqlLogin, validateIdentifier } from "../shared/psql.ts";
import { integerValidator, serverDefaultFlags } from "../shared/settings.ts";

const normaliseName = (name: string): string =>
  name
    .toLowerCase()
    .replace(/[^a-z0-9]/g, "")
    .replace(/^posix$/, "c");

/**
 * Checks whether two names refer to the same encoding or locale, such as `UTF8` and `utf-8`, or `en_US.UTF-8` and
 * `en_US.utf8`.
 */
const equivalent = (a: string, b: string): boolean => normaliseName(a) === normaliseName(b);

const creationOnly = { optional: true, hostEffect: false, check: validateIdentifier } as const;

export type DatabaseSettings = typeof databaseSettings;

export const databaseSettings = {
  name: string({
    required: true,
    identity: true,
    description: "The name of the database. It is case-sensitive.",
    check: validateIdentifier,
  }),
  owner: string({
    ...serverDefaultFlags,
    description:
      "The role that owns the database. If omitted, a new database is owned by the role that Conn3x logs in as.",
    check: validateIdentifier,
  }),
  encoding: string({
    ...creationOnly,
    equivalent,
    description:
      "The character encoding of the database, such as `UTF8`. Defaults to the encoding of the template.",
  }),
  locale: string({
    ...creationOnly,
    equivalent,
    description:
      "The locale for `LC_COLLATE` and `LC_CTYPE`, such as `C.UTF-8`. Defaults to the locale of the template.",
  }),
  template: string({
    ...creationOnly,
    description:
      "The template from which a new database is created. Defaults to `template0` if `encoding` or `locale` is set, and to `template1` otherwise.",
  }),
  connection_limit: number({
    ...serverDefaultFlags,
    description: "The maximum number of concurrent connections to the database. Use -1 for no limit.",
    check: integerValidator(-1),
  }),
  extensions: stringList({
    optional: true,
    observed: true,
    keepsOnHost: "elements",
    description:
      "The extensions to install in the database, together with their dependencies. Conn3x never drops an extension.",
    equivalent: isSameSet,
    check: (names) => names.map(validateIdentifier).find(Boolean),
  }),
  state: droppableState(
    "the database is dropped with all of its data, even if Conn3x did not create it. System databases cannot be dropped.",
  ),
  ...postgresqlLogin,
  on_remove: onRemoveKeepByDefault("the database is dropped with all of its data"),
};
