/** @module Queries the running PostgreSQL and MySQL servers of a host, and lists their superusers. */
import { type Script, script } from "../../host/shell/script.ts";
import type { Sections } from "../../resources/framework/query-output-sections.ts";
import type { SurveyedSuperuser } from "../survey.ts";

/** Prints the port of each local server. Poolers such as PgBouncer have a socket with the same name, but no lock file. */
const listPostgresqlPorts = script`for c3x_socket in /run/postgresql/.s.PGSQL.*[0-9]; do
  if [ -S "$c3x_socket" ] && [ -e "$c3x_socket.lock" ]; then echo "\${c3x_socket##*.}"; fi
done`;

/**
 * Returns a script that prints the rows of a query for each server, after the name of its product.
 *
 * The clients log in through the local socket, as the packages' own scripts do. Without a fixed search_path, the
 * superuser would run the operators that any role has defined in the public schema (CVE-2018-1058).
 */
export const queryDatabases = (postgresql: string, mysql: string): Script =>
  script`for c3x_port in $(${listPostgresqlPorts}); do
  (cd / && timeout 10 runuser -u postgres -- env PGOPTIONS=-csearch_path=pg_catalog psql -XAtw -p "$c3x_port" -c ${postgresql}) </dev/null | sed 's/^/PostgreSQL /'
done
timeout 10 "$(command -v mariadb || command -v mysql)" --protocol=socket -NBe ${mysql} </dev/null | sed 's/^/MySQL /'`;

// Each row is PORT:NAME:ROLE, with hexadecimal names. It is a membership, or a superuser if ROLE is empty.
const postgresqlQuery = `select current_setting('port') || ':' || encode(convert_to(name, 'UTF8'), 'hex') || ':' || encode(convert_to(role, 'UTF8'), 'hex')
from (select rolname::text, '' from pg_roles where rolsuper
union select pg_get_userbyid(member)::text, pg_get_userbyid(roleid)::text from pg_auth_members) as edges (name, role)`;

// An account that can create users can also set the password of root. MySQL 5.7 has no roles.
const mysqlQuery = `select concat(':', hex(concat(user, '@', host)), ':') from mysql.user where 'Y' in (super_priv, create_user_priv)
/*M! union select concat(':', hex(concat(user, '@', host)), ':', hex(concat(role, '@'))) from mysql.roles_mapping */
/*!80000 union select concat(':', hex(concat(to_user, '@', to_host)), ':', hex(concat(from_user, '@', from_host))) from mysql.role_edges */`;

/** Returns a script that prints the sections for {@link listSuperusers}. It needs system.sh. */
export const buildSuperusersScript = (): Script =>
  script`c3x_section superusers; ${queryDatabases(postgresqlQuery, mysqlQuery)}
c3x_section servers
${listPostgresqlPorts} | sed 's/^/PostgreSQL /' | grep . ||
  [ -z "$(c3x_find_processes postgres postmaster)" ] || echo 'PostgreSQL '
[ -z "$(c3x_find_processes mariadbd mysqld)" ] || echo 'MySQL '`;

/** Returns the superusers, and the members of their roles. A running server that has returned no row yields one entry without a name. */
export function listSuperusers(sections: Sections): readonly SurveyedSuperuser[] {
  const decode = (hex = "") => Buffer.from(hex, "hex").toString();
  const rows = Map.groupBy(
    sections.lines("superusers").map((line) => line.split(":")),
    ([server]) => server!,
  );
  return [...new Set([...sections.lines("servers"), ...rows.keys()])].flatMap((server) => {
    const [product, port = ""] = server.split(" ");
    const common = {
      type: "superuser",
      product: product === "MySQL" ? product : "PostgreSQL",
      port,
    } as const;
    const members = Map.groupBy(rows.get(server) ?? [], ([, , role]) => decode(role));
    const roles = new Map((members.get("") ?? []).map(([, name]) => [decode(name), ""]));
    // The iteration also visits the entries that it adds.
    for (const role of roles.keys())
      for (const [, name] of members.get(role) ?? []) roles.getOrInsert(decode(name), role);
    return roles.size === 0 ? common : [...roles].map(([name, role]) => ({ ...common, name, role }));
  });
}

/** Returns a name such as `MySQL`, or `PostgreSQL on port 5433`. */
export const formatServer = ({ product, port }: SurveyedSuperuser): string =>
  port === "" || port === "5432" ? product : `${product} on port ${port}`;

/** Checks whether the installation of a server creates the superuser. */
export const isStockSuperuser = ({ product, name = "" }: SurveyedSuperuser): boolean =>
  product === "MySQL"
    ? /^(?:root|debian-sys-maint|mysql|mysql\.session)@localhost$/.test(name)
    : name === "postgres";
