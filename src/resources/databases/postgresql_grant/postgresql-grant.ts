/**
 * @module The `conn3x_postgresql_grant` step, which manages a role's privileges. It reads them from the ACLs in the
 * system catalogue.
 *
 * It avoids these bugs of similar tools:
 * - `ALL`, or a grant in a schema without tables, is reported as a change on every run.
 * - A privilege that is removed from the list stays granted.
 * - Tables that were created after the grant are not detected.
 * - Default privileges only cover objects created by the role that the tool connects as, so they have no effect.
 * - Revoking default privileges in a schema has no effect if they are granted for the whole database.
 * - An owner loses the privileges on its own tables.
 *
 * See hashicorp/terraform-provider-postgresql#72, ansible/ansible#51073.
 */

import {
  type Desired,
  type Diagnostic,
  definiteValue,
  errorAt,
  ignored,
  independentBatch,
  isCreated,
  isSameSet,
  knownSettings,
  knownStrings,
  listPartNames,
  type ModifyRequest,
  type Operation,
  ownObject,
  type PartialValues,
  type Planned,
  reportUnknownNames,
  type Stored,
} from "../../framework/index.ts";
import { executeSql } from "../shared/client.ts";
import { reportServerFailure } from "../shared/drop-hooks.ts";
import {
  type ColumnPrivilege,
  expandPrivileges,
  grantRemoval,
  type IndirectPrivilege,
  reportUnknownPrivileges,
  subtractNames,
  warnOfColumnPrivileges,
  warnOfIndirectPrivileges,
} from "../shared/privileges.ts";
import {
  buildConnectCommand,
  jsonObject,
  type PostgresqlServerFacts,
  postgresqlFacts,
  postgresqlLock,
  psql,
  quoteIdentifier,
  quoteLiteral,
  runInDatabase,
  selectJson,
} from "../shared/psql.ts";
import { createServerIdHooks, loginSettingNames } from "../shared/settings.ts";
import { definePostgresqlStep } from "../shared/standby.ts";
import { claimGrant } from "./claims.ts";
import {
  type GrantObjectSelector,
  type GrantObjectTypeName,
  listStockPrivileges,
  targets,
} from "./grant-object-types.ts";
import { buildIndirectQuery } from "./indirect-privileges.ts";
import { checkGrant, type GrantSettings, grantSettings } from "./schema.ts";

/**
 * The current privileges of a PostgreSQL role. If the target database is missing or rejects connections, only the
 * fields inherited from `PostgresqlServerFacts` are set.
 */
interface GrantFacts extends PostgresqlServerFacts {
  /**
   * The role's current privileges on each object covered by the grant, such as each table in a schema. Identical
   * entries are listed only once.
   */
  readonly holdings?: readonly { readonly held: readonly string[]; readonly grantable: readonly string[] }[];
  /** The tables or sequences on which the role has privileges, as claim key segments. It is set for a grant on all of them. */
  readonly parts?: readonly string[];
  /** The role's privileges on individual columns, except those that it also holds on the whole table. */
  readonly columns?: readonly ColumnPrivilege[];
  /** The privileges that the role has through PUBLIC, a group or a grantor other than the owner. */
  readonly indirect?: readonly IndirectPrivilege[];
  /** The role's default privileges for the whole database. PostgreSQL adds them to the defaults of each schema. */
  readonly inherited?: readonly string[];
  /** The owner of the database. It is set for default privileges. */
  readonly owner?: string;
  /** The privileges that this server version supports for the selected type of object. */
  readonly all?: readonly string[];
  readonly schemas?: readonly string[];
  /**
   * The names of the existing tables or sequences, used for "did you mean" suggestions. It is only set if the
   * configured name was not found.
   */
  readonly names?: readonly string[] | null;
}

const identity = ["role", "database", "on", "schema", "object", "creator"] as const;

const querySettings = [...identity, ...loginSettingNames] as const;

type PostgresqlGrantQueryKey = Pick<Stored<GrantSettings>, (typeof querySettings)[number]>;

/**
 * The settings that identify a PostgreSQL grant. They make up the resource ID, so they are never unknown when the
 * database is queried.
 */
type GrantIdentity = Pick<PostgresqlGrantQueryKey, (typeof identity)[number]>;

export const postgresqlGrantKind = definePostgresqlStep({
  name: "postgresql_grant",
  inImage: "refuse",
  description:
    "Manages the privileges of one PostgreSQL role on a database or on objects in it. The step does not affect objects that the role owns, or privileges that were granted by a role other than the object's owner. The import ID is `ROLE/DATABASE/ON[/SCHEMA[/OBJECT]]`.",
  example: `step "reporting_reads" {
  for_each = toset(["all_tables", "future_tables"])
  postgresql_grant {
    role       = "reporting"
    database   = "shop"
    on         = each.key
    privileges = ["SELECT"]
  }
}`,
  settings: grantSettings,
  validate: checkGrant,
  occupies: {
    id: createServerIdHooks<GrantSettings>(identity, formatGrantId),
    claims: ({ settings, realNames, facts }) => claimGrant(settings, realNames, facts?.parts),
    lock: postgresqlLock,
  },
  read: {
    query: postgresqlFacts<GrantFacts, PostgresqlGrantQueryKey, Planned<GrantSettings>>(
      (settings) => knownSettings(withRecordedCreator(settings), querySettings),
      buildGrantQuery,
    ),
    exists: ({ settings, facts, wasCreated }) => isInEffect(facts, settings, wasCreated),
    values: ({ settings, facts }) => readValues(facts, settings),
    warnings: ({ settings, facts, isIgnored }) =>
      isIgnored("privileges") ? [] : findWarnings(settings, facts),
    onFailure: reportServerFailure("grant"),
  },
  preconditions: ({ planned, facts }) => checkObjects(planned, facts),
  plan: {
    modify: planCreator,
    // The refresh has already checked an existing step.
    check: ({ known, prior, facts }) => (known && prior === undefined ? findWarnings(known, facts) : []),
    sideEffects: ({ known, facts }) => known && { text: describeSideEffects(known, facts) },
  },
  apply: ({ desired, facts }) => changePrivileges(withRecordedCreator(desired), facts),
  // The step never grants database-wide defaults, so removing it does not revoke them.
  delete({ prior, facts, ownership }) {
    const isAdopted = prior.on_remove !== "delete" && !isCreated(ownership, ownObject);
    const stock = isAdopted && isPublic(prior) ? listStockPrivileges(prior, facts.version) : [];
    const holdings = (facts.holdings ?? []).map((one) => ({ ...one, held: subtractNames(one.held, stock) }));
    return changePrivileges(
      { ...withRecordedCreator(prior), privileges: [] },
      { ...facts, holdings, inherited: [] },
      ["table", "sequence"].flatMap((type) => listPartNames(ownership.kept, type)),
    );
  },
  removal: grantRemoval,
  execution: {
    batch: independentBatch(
      "PostgreSQL grants",
      ({ role, database }: Stored<GrantSettings>) => `${role} ${database}`,
    ),
  },
  import: {
    format: "ROLE/DATABASE/ON[/SCHEMA[/OBJECT]], such as shop/orders/all_tables/public",
    parse({ id }) {
      const [role = "", database = "", on = "", schema, object] = id.slice(1).split("/");
      // The cast below is safe, because the framework validates imported values against the resource schema.
      return {
        role,
        database,
        on: on as GrantObjectTypeName,
        schema: schema || undefined,
        object: object || undefined,
      };
    },
  },
});

/**
 * Returns the settings with the creator that the step resolved when it was created. Default privileges belong to that
 * role, and stay with it if the database gets another owner.
 */
const withRecordedCreator = <G extends Pick<Planned<GrantSettings>, "creator" | "default_creator">>(
  grant: G,
): G => ({
  ...grant,
  creator: grant.creator ?? definiteValue(grant.default_creator) ?? null,
});

/** Replaces default privileges that were set for a previous owner of the database. */
function planCreator({ diff }: ModifyRequest<GrantSettings>): void {
  if (diff.prior("default_creator") === diff.prior("database_owner")) return;
  diff.setNewComputed("default_creator");
  diff.forceReplace("default_creator");
}

function formatGrantId(grant: GrantIdentity): string {
  const { role, database, on, object, creator } = grant;
  const path = [database, on !== "database" && grant.schema, object].filter(Boolean).join(".");
  return `${role} on ${on} ${path}${creator ? ` of ${creator}` : ""}`;
}

const isPublic = ({ role }: Pick<GrantIdentity, "role">): boolean => role === "PUBLIC" || role === "public";

const granteeOid = (grant: GrantIdentity): string =>
  isPublic(grant) ? "0" : `(SELECT oid FROM pg_roles WHERE rolname = ${quoteLiteral(grant.role)})`;

const buildFromClause = (grant: GrantIdentity & GrantObjectSelector): string =>
  `FROM (${targets[grant.on].objects(grant)}) objects WHERE owner IS DISTINCT FROM ${granteeOid(grant)}`;

const buildInheritedClause = (grant: GrantIdentity, defaults: string): string =>
  `FROM (${defaults}) defaults, aclexplode(acl) WHERE grantee = ${granteeOid(grant)} AND grantee <> owner`;

function buildGrantQuery(grant: GrantIdentity): string {
  const { aclType, names, objects, parts, columns, databaseDefaults } = targets[grant.on];
  // Only count privileges that the object's owner granted. Those are the ones that a superuser's GRANT and REVOKE
  // affect, because PostgreSQL runs them on behalf of the owner.
  const privileges = (condition: string) =>
    `ARRAY(SELECT privilege_type FROM aclexplode(acl) WHERE grantee = ${granteeOid(grant)} AND grantor = owner AND ${condition} ORDER BY 1)`;
  const holding = jsonObject({ held: privileges("true"), grantable: privileges("is_grantable") });
  return runInDatabase(
    grant.database,
    selectJson({
      holdings: `ARRAY(SELECT DISTINCT ${holding} ${buildFromClause(grant)} ORDER BY 1)`,
      indirect: `ARRAY(${buildIndirectQuery(grant, granteeOid(grant))})`,
      ...(parts && { parts: `ARRAY(${parts(grant, granteeOid(grant))})` }),
      ...(columns && {
        columns: `ARRAY(SELECT ${jsonObject({ privilege: "privilege", table: "relation", column: "attname" })} FROM (${columns(grant, granteeOid(grant))}) granted ORDER BY relation, attname, privilege)`,
      }),
      ...(databaseDefaults && {
        owner: "(SELECT pg_get_userbyid(datdba) FROM pg_database WHERE datname = current_database())",
        inherited: `ARRAY(SELECT privilege_type ${buildInheritedClause(grant, databaseDefaults(grant))} ORDER BY 1)`,
      }),
      all: `ARRAY(SELECT DISTINCT privilege_type FROM aclexplode(acldefault('${aclType}', 10)) ORDER BY 1)`,
      schemas: "ARRAY(SELECT nspname FROM pg_namespace)",
      ...(names && { names: `CASE WHEN NOT EXISTS (${objects(grant)}) THEN ARRAY(${names(grant)}) END` }),
    }),
  );
}

/**
 * Checks whether a grant exists on the server. A grant on all tables of an empty schema leaves no trace, so it only
 * counts as existing once Conn3x has applied it. Otherwise it would be mistaken for a pre-existing grant, which is not
 * revoked on destroy.
 */
function isInEffect(facts: GrantFacts, grant: Planned<GrantSettings>, wasCreated = false): boolean {
  const { holdings } = facts;
  if (holdings === undefined || reportMissingObjects(grant, facts).length > 0) return false;
  const wantsNone = Array.isArray(grant.privileges) && grant.privileges.length === 0;
  return wantsNone || holdings.some(({ held }) => held.length > 0) || (wasCreated && holdings.length === 0);
}

const getDesiredPrivileges = (
  { privileges }: Pick<Planned<GrantSettings>, "privileges">,
  { all = [] }: GrantFacts,
) => expandPrivileges(privileges, all, { TEMP: "TEMPORARY" });

/** The stock privileges of PUBLIC only count if the step takes them away, by revoking them or by allowing nothing. */
function findWarnings(
  grant: Pick<Stored<GrantSettings>, "privileges" | "on" | "schema">,
  facts: GrantFacts,
): readonly Diagnostic[] {
  const desired = getDesiredPrivileges(grant, facts);
  const stock = listStockPrivileges(
    { ...grant, on: grant.on === "future_functions" ? "all_functions" : grant.on },
    facts.version,
  );
  const held = (facts.holdings ?? []).flatMap(({ held }) => held);
  const tolerated = desired.length === 0 ? [] : subtractNames(stock, held);
  const indirect = (facts.indirect ?? []).filter(
    ({ source, privilege }) => source !== "PUBLIC" || !tolerated.includes(privilege),
  );
  return [
    ...warnOfColumnPrivileges(facts.columns ?? [], desired),
    ...warnOfIndirectPrivileges(indirect, desired),
  ];
}

/** Returns the database-wide default privileges that new objects would receive although the step does not list them. */
const findUnwantedDefaults = (
  grant: Pick<Planned<GrantSettings>, "privileges">,
  facts: GrantFacts,
): readonly string[] =>
  Array.isArray(grant.privileges)
    ? subtractNames(facts.inherited ?? [], getDesiredPrivileges(grant, facts))
    : [];

const describeSideEffects = (grant: Planned<GrantSettings>, facts: GrantFacts): readonly string[] =>
  findUnwantedDefaults(grant, facts).map(
    (privilege) =>
      `replaces the database-wide default ${privilege} with a default in each other schema, so schemas that are created later do not have it`,
  );

/**
 * Returns the statements that move default privileges from the database to all of its other schemas. A schema's
 * defaults can only add to those of the database (see ALTER DEFAULT PRIVILEGES in the PostgreSQL manual).
 */
function narrowDefaults(
  grant: GrantIdentity,
  grantee: string,
  privileges: readonly string[],
): readonly string[] {
  const defaults = targets[grant.on].databaseDefaults?.(grant);
  if (defaults === undefined || privileges.length === 0) return [];
  const from = `FROM (SELECT * ${buildInheritedClause(grant, defaults)} AND privilege_type IN (${privileges.map(quoteLiteral).join(", ")})) unwanted`;
  return [
    `SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I IN SCHEMA %I GRANT %s ON %s TO %s %s', creator, nspname, privilege_type, target, ${quoteLiteral(grantee)}, CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END) ${from}, pg_namespace WHERE nspname !~ '^pg_' AND nspname NOT IN ('information_schema', ${quoteLiteral(grant.schema)}) \\gexec`,
    `SELECT format('ALTER DEFAULT PRIVILEGES FOR ROLE %I REVOKE %s ON %s FROM %s', creator, privilege_type, target, ${quoteLiteral(grantee)}) ${from} \\gexec`,
  ];
}

const hasGrantOptionDrift = (
  { grant_option: option }: { readonly grant_option: boolean },
  { holdings = [] }: GrantFacts,
): boolean => holdings.some(({ held, grantable }) => grantable.length !== (option ? held.length : 0));

/**
 * Returns the actual values of the grant's settings that have drifted. If the grant covers several tables or other
 * objects, the first one with drift is reported.
 */
function readValues(facts: GrantFacts, grant: Stored<GrantSettings>): PartialValues<GrantSettings> {
  const desired = getDesiredPrivileges(grant, facts);
  const unwanted = findUnwantedDefaults(grant, facts);
  const owner = grant.creator === null ? facts.owner : undefined;
  return {
    default_creator: grant.default_creator ?? owner,
    database_owner: owner,
    privileges: facts.holdings
      ?.map(({ held }) => [...new Set([...held, ...unwanted])])
      .find((held) => !isSameSet(held, desired)),
    grant_option: hasGrantOptionDrift(grant, facts) ? !grant.grant_option : undefined,
  };
}

const reportMissingObjects = (
  grant: Planned<GrantSettings>,
  { roles, databases, schemas, names }: GrantFacts,
): readonly Diagnostic[] => [
  ...reportUnknownNames("role", "role", isPublic(grant) ? [] : [grant.role], roles),
  ...reportUnknownNames("creator", "role", knownStrings([grant.creator]), roles),
  ...reportUnknownNames("database", "database", [grant.database], databases),
  ...(schemas && grant.on !== "database"
    ? reportUnknownNames("schema", "schema", knownStrings([grant.schema]), schemas)
    : []),
  ...(names ? reportUnknownNames("object", grant.on, knownStrings([grant.object]), names) : []),
];

function checkObjects(grant: Planned<GrantSettings>, facts: GrantFacts): readonly Diagnostic[] {
  const absent = reportMissingObjects(grant, facts);
  if (absent.length > 0) return absent;
  if (facts.all === undefined)
    return [
      errorAt(
        "database",
        "database-connection-not-allowed",
        "Database does not accept connections",
        "Conn3x must connect to the database to manage its privileges, but the database does not accept connections. Enable them with ALTER DATABASE … ALLOW_CONNECTIONS true.",
      ),
    ];
  return reportUnknownPrivileges(getDesiredPrivileges(grant, facts), facts.all);
}

/**
 * Returns the operations that grant and revoke privileges until the role has the desired ones.
 *
 * @param excluded the names of the tables or sequences to leave unchanged
 */
function changePrivileges(
  grant: Desired<GrantSettings>,
  facts: GrantFacts,
  excluded: readonly string[] = [],
): readonly Operation[] {
  const { holdings = [], all = [] } = facts;
  const heldOnAll = all.filter((privilege) => holdings.every(({ held }) => held.includes(privilege)));
  const heldOnAny = all.filter((privilege) => holdings.some(({ held }) => held.includes(privilege)));
  const { privileges } = grant;
  const desired = privileges === ignored ? undefined : getDesiredPrivileges({ privileges }, facts);
  const [withGrantOption, differs] = [grant.grant_option, hasGrantOptionDrift(grant, facts)];
  const grantee = isPublic(grant) ? "PUBLIC" : quoteIdentifier(grant.role);
  const from = buildFromClause({ ...grant, excluded });
  const onEach = (verb: string, privileges: readonly string[], end: string) =>
    privileges.length === 0
      ? []
      : [
          `SELECT prefix || '${verb} ${privileges.join(", ")} ON ' || target || ${quoteLiteral(` ${end}`)} ${from} \\gexec`,
        ];
  const statements = [
    ...narrowDefaults(grant, grantee, desired ? subtractNames(facts.inherited ?? [], desired) : []),
    ...onEach(
      "GRANT",
      subtractNames(desired ?? heldOnAll, withGrantOption && differs ? [] : heldOnAll),
      `TO ${grantee}${withGrantOption ? " WITH GRANT OPTION" : ""}`,
    ),
    ...onEach("REVOKE", subtractNames(heldOnAny, desired ?? heldOnAny), `FROM ${grantee}`),
    ...onEach("REVOKE GRANT OPTION FOR", !withGrantOption && differs ? heldOnAny : [], `FROM ${grantee}`),
  ];
  return statements.length === 0
    ? []
    : executeSql(psql, grant, "change the privileges", [
        buildConnectCommand(grant.database),
        "BEGIN;",
        ...statements,
        "COMMIT;",
      ]);
}
