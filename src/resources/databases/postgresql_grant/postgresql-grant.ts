/**
 * @module `conn3x_postgresql_grant`: the privileges of a role, read from the access lists in the catalogue.
 *
 * Faults of its peers that it avoids: `ALL`, or a schema without tables, is "changed" on every run; a privilege that is taken
 * out of the list stays granted; tables created since go unseen; default privileges apply to what the login creates, which is
 * nothing; an owner loses the rights to its own tables.
 *
 * Reported in hashicorp/terraform-provider-postgresql#72, ansible/ansible#51073.
 */
import type { Diagnostic } from "../../../diagnostics/diagnostic.ts";
import type { PlainObject } from "../../../values/plain.ts";
import type { StepKind } from "../../framework/kind.ts";
import { guarded, obstacle, unknownNames } from "../../framework/obstacles.ts";
import type { Operation } from "../../framework/operation.ts";
import { stringsOf } from "../../framework/plain-settings.ts";
import { sameSet } from "../../framework/string-sets.ts";
import { execute } from "../shared/client.ts";
import { expandPrivileges, unknownPrivileges, without } from "../shared/privileges.ts";
import {
  connect,
  identifier,
  inDatabase,
  jsonObject,
  literal,
  oneAtATime,
  type PostgresqlServer,
  postgresqlFacts,
  psql,
  selectJson,
} from "../shared/psql.ts";
import { idOnServer } from "../shared/settings.ts";
import { checkGrant, postgresqlGrantSchema } from "./schema.ts";
import { schemaOf, targets } from "./targets.ts";

/** All of its own members are missing where the database cannot be entered. */
interface GrantFacts extends PostgresqlServer {
  /** What the role holds on the objects, each combination once. */
  readonly holdings?: readonly { readonly held: readonly string[]; readonly grantable: readonly string[] }[];
  /** The privileges that this version of the server has for such objects. */
  readonly all?: readonly string[];
  readonly schemas?: readonly string[];
  /** The objects to pick from, where the one that is named was not found. */
  readonly names?: readonly string[] | null;
}

const identity = ["role", "database", "on", "schema", "object", "creator"];

export const postgresqlGrantKind: StepKind<GrantFacts, PlainObject | null> = {
  role: "step",
  name: "postgresql_grant",
  type: "conn3x_postgresql_grant",
  example: `step "reporting_reads" {
  for_each = toset(["all_tables", "future_tables"])
  postgresql_grant {
    role       = "reporting"
    database   = "shop"
    on         = each.key
    privileges = ["SELECT"]
  }
}`,
  schema: postgresqlGrantSchema,
  id: idOnServer(identity, describe),
  importForm: "ROLE/DATABASE/ON[/SCHEMA[/OBJECT]], such as shop/orders/all_tables/public",
  imported(text) {
    const [role = "", database = "", on = "", schema, object] = text.slice(1).split("/");
    return { role, database, on, ...(schema && { schema }), ...(object && { object }) };
  },
  check: checkGrant,
  facts: postgresqlFacts(identity, query),
  isOurs: isInEffect,
  observe,
  asFound: ["grant_option"],
  exclusive: oneAtATime,
  ...guarded<GrantFacts>({
    noun: "grant",
    obstacles,
    operate,
    remove: (prior, facts) => operate({ ...prior, privileges: [] }, facts),
  }),
};

function describe(grant: PlainObject): string {
  const { role, database, on, object, creator } = grant;
  const path = [database, on !== "database" && schemaOf(grant), object].filter(Boolean).join(".");
  return `${role} on ${on} ${path}${creator ? ` of ${creator}` : ""}`;
}

const isPublic = ({ role }: PlainObject): boolean => role === "PUBLIC" || role === "public";

const granteeOid = (grant: PlainObject): string =>
  isPublic(grant) ? "0" : `(SELECT oid FROM pg_roles WHERE rolname = ${literal(grant.role)})`;

const fromObjects = (grant: PlainObject): string =>
  `FROM (${targets[String(grant.on)]!.objects(grant)}) objects WHERE owner IS DISTINCT FROM ${granteeOid(grant)}`;

function query(grant: PlainObject): string {
  const { aclType, names, objects } = targets[String(grant.on)]!;
  // A superuser grants and revokes as the owner.
  const privileges = (condition: string) =>
    `ARRAY(SELECT privilege_type FROM aclexplode(acl) WHERE grantee = ${granteeOid(grant)} AND grantor = owner AND ${condition} ORDER BY 1)`;
  const holding = jsonObject({ held: privileges("true"), grantable: privileges("is_grantable") });
  return inDatabase(
    grant.database,
    selectJson({
      holdings: `ARRAY(SELECT DISTINCT ${holding} ${fromObjects(grant)} ORDER BY 1)`,
      all: `ARRAY(SELECT DISTINCT privilege_type FROM aclexplode(acldefault('${aclType}', 10)) ORDER BY 1)`,
      schemas: "ARRAY(SELECT nspname FROM pg_namespace)",
      ...(names && { names: `CASE WHEN NOT EXISTS (${objects(grant)}) THEN ARRAY(${names(grant)}) END` }),
    }),
  );
}

/** A grant on no objects is in effect once it was applied, but was not there before: its removal revokes what came of it. */
function isInEffect(facts: GrantFacts, grant: PlainObject, made = false): boolean {
  const { holdings } = facts;
  if (holdings === undefined || missing(grant, facts).length > 0) return false;
  const wantsNone = Array.isArray(grant.privileges) && grant.privileges.length === 0;
  return wantsNone || holdings.some(({ held }) => held.length > 0) || (made && holdings.length === 0);
}

const wantedPrivileges = ({ privileges }: PlainObject, { all = [] }: GrantFacts) =>
  expandPrivileges(privileges, all, { TEMP: "TEMPORARY" });

const optionDiffers = ({ grant_option: option }: PlainObject, { holdings = [] }: GrantFacts): boolean =>
  holdings.some(({ held, grantable }) => grantable.length !== (option === true ? held.length : 0));

/** Of several objects, the first that differs stands for all. */
function observe(facts: GrantFacts, grant: PlainObject): PlainObject {
  const wanted = wantedPrivileges(grant, facts);
  return {
    ...grant,
    privileges: facts.holdings?.find(({ held }) => !sameSet(held, wanted))?.held ?? grant.privileges!,
    grant_option: optionDiffers(grant, facts) ? grant.grant_option !== true : grant.grant_option!,
  };
}

const missing = (
  grant: PlainObject,
  { roles, databases, schemas, names }: GrantFacts,
): readonly Diagnostic[] => [
  ...unknownNames("role", "role", isPublic(grant) ? [] : [String(grant.role)], roles),
  ...unknownNames("creator", "role", stringsOf([grant.creator!]), roles),
  ...unknownNames("database", "database", [String(grant.database)], databases),
  ...(schemas && grant.on !== "database" ? unknownNames("schema", "schema", [schemaOf(grant)], schemas) : []),
  ...(names ? unknownNames("object", String(grant.on), [String(grant.object)], names) : []),
];

function obstacles(grant: PlainObject, facts: GrantFacts): readonly Diagnostic[] {
  const absent = missing(grant, facts);
  if (absent.length > 0) return absent;
  if (facts.all === undefined)
    return [
      obstacle(
        "database",
        "database-connection-not-allowed",
        "Database cannot be entered",
        "It does not accept connections.",
      ),
    ];
  return unknownPrivileges(wantedPrivileges(grant, facts), facts.all);
}

function operate(grant: PlainObject, facts: GrantFacts): readonly Operation[] {
  const { holdings = [], all = [] } = facts;
  const everywhere = all.filter((privilege) => holdings.every(({ held }) => held.includes(privilege)));
  const anywhere = all.filter((privilege) => holdings.some(({ held }) => held.includes(privilege)));
  // Null: somebody else owns the list.
  const wanted = grant.privileges === null ? undefined : wantedPrivileges(grant, facts);
  const [passesOn, differs] = [grant.grant_option === true, optionDiffers(grant, facts)];
  const grantee = isPublic(grant) ? "PUBLIC" : identifier(grant.role);
  const onEach = (verb: string, privileges: readonly string[], end: string) =>
    privileges.length === 0
      ? []
      : [
          `SELECT prefix || '${verb} ${privileges.join(", ")} ON ' || target || ${literal(` ${end}`)} ${fromObjects(grant)} \\gexec`,
        ];
  const statements = [
    ...onEach(
      "GRANT",
      without(wanted ?? everywhere, passesOn && differs ? [] : everywhere),
      `TO ${grantee}${passesOn ? " WITH GRANT OPTION" : ""}`,
    ),
    ...onEach("REVOKE", without(anywhere, wanted ?? anywhere), `FROM ${grantee}`),
    ...onEach("REVOKE GRANT OPTION FOR", !passesOn && differs ? anywhere : [], `FROM ${grantee}`),
  ];
  return statements.length === 0
    ? []
    : execute(psql, grant, "change the privileges", [
        connect(grant.database),
        "BEGIN;",
        ...statements,
        "COMMIT;",
      ]);
}
