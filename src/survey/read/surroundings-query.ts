/** @module Sends the query that only a scan needs. It reads the paths that the configuration names, and lists the databases. */
import { raw, script } from "../../host/shell/script.ts";
import { withAncestors } from "../../values/host-path.ts";
import { queryDatabases } from "./databases.ts";
import packagesLibrary from "./packages.sh";
import { type PathEntry, parsePathEntries } from "./path-entry.ts";
import type { QueryRunner } from "./run-query.ts";
import type { SystemFacts } from "./system-query.ts";

export interface Surroundings {
  /** The named paths that exist, their real paths, and the directories above both. None of them is below a link. */
  readonly entries: readonly PathEntry[];
  /** The paths among them that a package owns. */
  readonly packaged: ReadonlySet<string>;
  readonly databases: readonly string[];
}

/** Any user can fill a file in the scope with paths. */
const maxPaths = 10_000;

/** The trees that the kernel, the boot loader or a reboot fills. */
const volatileTree = /^\/(?:boot|dev|proc|run|sys|tmp|var\/tmp)(?:\/|$)/;

const postgresqlQuery = `select 'database ' || datname from pg_database where not datistemplate and datname <> 'postgres'
union all select 'role ' || rolname from pg_roles where rolname !~ '^(pg_|postgres$)'
union all select 'setting ' || name from pg_file_settings where sourcefile like '%/postgresql.auto.conf'`;

const mysqlQuery = `select concat('database ', schema_name) from information_schema.schemata
where schema_name not in ('mysql', 'sys', 'information_schema', 'performance_schema');
select concat('user ', user, '@', host) from mysql.user
where host <> 'localhost' or user not regexp '^(root|debian-sys-maint|mysql|(mysql|mariadb)[.].*)$'`;

const selectPaths = (paths: readonly string[]): readonly string[] =>
  [...new Set(paths)]
    .filter((path) => /^\/[^\0\n]{1,255}$/.test(path) && !volatileTree.test(path))
    .slice(0, maxPaths);

/** @throws HostError if a request fails */
export async function readSurroundings(
  run: QueryRunner,
  { packageManager }: SystemFacts,
  named: readonly string[],
): Promise<Surroundings> {
  const wanted = selectPaths(named);
  const real = await run(
    "resolve the named paths",
    [
      script`c3x_section real
# shellcheck disable=SC2016 # The inner shell expands the variable.
printf '%s\n' ${wanted} |
timeout 30 sh -c 'while IFS= read -r path; do [ ! -e "$path" ] || readlink -f "$path"; done'`,
    ],
    (sections) => selectPaths(sections.lines("real")),
  );
  const paths = [...new Set([...wanted, ...real].flatMap(withAncestors))].slice(0, maxPaths);
  return run(
    "read the named paths and the databases",
    [
      raw(packagesLibrary),
      script`c3x_manager=${packageManager}
c3x_print_paths() { printf '%s\n' ${paths}; }
c3x_section entries; c3x_print_paths | tr '\n' '\000' | timeout 30 xargs -0 stat -c '//%f %u %g %s %i %Z %n'
c3x_section packaged; c3x_print_paths | sed 's/^/-  /' | c3x_select_packaged_files | cut -d ' ' -f 3-
c3x_section databases; ${queryDatabases(postgresqlQuery, mysqlQuery)}`,
    ],
    (sections) => {
      const entries = parsePathEntries(sections.get("entries"));
      const links = new Set(entries.flatMap(({ type, path }) => (type === "link" ? path : [])));
      return {
        entries: entries.filter(
          ({ path }) => !withAncestors(path).some((one) => one !== path && links.has(one)),
        ),
        packaged: new Set(sections.lines("packaged")),
        databases: sections.lines("databases"),
      };
    },
  );
}
