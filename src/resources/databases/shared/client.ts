/**
 * @module Runs SQL on the host through the database's command-line client. The SQL is passed on standard input, never
 * as an argument. Reads are batched, so that one invocation returns, for example, all managed roles on a server.
 */

import {
  type FactQuery,
  lines,
  notKnownYet,
  type Operation,
  type Plain,
  type ReadResult,
  ResponseError,
  requirePrivate,
  type Script,
  script,
} from "../../framework/index.ts";
import {
  type DatabaseConnectionSettings,
  type DatabaseServerIdentity,
  loginSettingNames,
} from "./settings.ts";

/**
 * A function that builds a shell script to run SQL through `psql` or `mysql`, using the connection settings in `login`.
 * The script prints one line per row and stops at the first error.
 */
export interface SqlScriptBuilder {
  (login: DatabaseConnectionSettings, sql: string, purpose: "read" | "write"): Script;
  /**
   * SQL that returns a unique identifier for the database server. The result is the same regardless of the address,
   * port or socket used to connect.
   */
  serverQuery: string;
}

/**
 * The SQL queries that read one resource type, such as databases or roles. `C` is the result of the shared per-server
 * query, `F` is the result for one resource, `Q` holds the query parameters, and `O` holds the planned settings.
 */
export interface SqlFactQueries<C, F, Q, O> {
  /**
   * Returns the query parameters, such as the database name and connection settings. Returns null if any of them is
   * unknown until apply.
   */
  readonly subject: (settings: O) => Q | null;
  /** SQL that runs once per database server, before the queries for the individual resources. */
  readonly common: string;
  readonly parseCommon: (rows: readonly string[]) => C;
  readonly each: (subject: Q) => string;
  readonly parse: (rows: readonly string[], common: C, subject: Q) => F;
}

/**
 * The row that marks the end of a query's output. It cannot clash with a real row, because those are JSON or have
 * several columns.
 */
const endMarker = "conn3x-end";

const groupByServer = <Q extends DatabaseConnectionSettings>(
  subjects: readonly (Q | null)[],
): readonly (readonly Q[])[] => [
  ...Map.groupBy(
    subjects.filter((subject) => subject !== null),
    (subject) => JSON.stringify(loginSettingNames.map((name) => subject[name])),
  ).values(),
];

/** Defines a batched query for databases, users or grants. The SQL client is invoked only once per server. */
export const defineSqlQuery = <C, F, Q extends DatabaseConnectionSettings & Plain, O>(
  client: SqlScriptBuilder,
  queries: SqlFactQueries<C, F, Q, O>,
): FactQuery<F & DatabaseServerIdentity, Q | null, O> => ({
  subject: queries.subject,
  // The rows may contain password hashes.
  hidesResponse: true,
  buildScript: (subjects) =>
    lines(
      groupByServer(subjects).map((group) => {
        const sql = [client.serverQuery, queries.common, ...group.map(queries.each)].map(
          (query) => `${query}\nSELECT '${endMarker}';`,
        );
        return client(group[0]!, sql.join("\n"), "read");
      }),
    ),
  parse(stdout, subjects) {
    const groups = groupByServer(subjects);
    const sections = stdout.toString("utf8").split(new RegExp(`(?<=^|\\n)${endMarker}\\n`));
    if (sections.length !== 2 * groups.length + groups.flat().length + 1)
      throw new ResponseError("could not be read: the server did not return a result for every query");
    let next = 0;
    const rows = () => sections[next++]!.split("\n").slice(0, -1);
    const found = new Map<Q | null, ReadResult<F & DatabaseServerIdentity>>([[null, notKnownYet]]);
    for (const group of groups) {
      const server: DatabaseServerIdentity = { serverId: rows().join(" ") };
      const common = queries.parseCommon(rows());
      for (const subject of group) {
        const facts = { ...queries.parse(rows(), common, subject), ...server };
        found.set(subject, { state: "present", facts });
      }
    }
    return subjects.map((subject) => found.get(subject)!);
  },
});

/** Returns one operation that runs all SQL statements, or no operation if there are no statements. */
export const executeSql = (
  client: SqlScriptBuilder,
  login: DatabaseConnectionSettings,
  purpose: string,
  statements: readonly string[],
  advice?: string,
): readonly Operation[] =>
  statements.length === 0
    ? []
    : [
        {
          do: "script",
          dedicatedChannel: true,
          isContained: true,
          purpose,
          ...(advice !== undefined && { advice }),
          script: client(login, statements.join("\n"), "write"),
        },
      ];

/**
 * Returns a script that guards against a spoofed database socket. Servers built from source put their socket in `/tmp`,
 * where any user could create a fake one. A socket or subdirectory in such a world-writable directory must therefore
 * exist and belong to the server's account or a trusted user. A missing socket is not reported as an unsafe path, because
 * an earlier step may still start the server.
 *
 * @param socket the absolute path of the socket
 * @param server the name of the account that the server normally runs as
 */
export const requireServerSocket = (
  socket: string,
  server: string,
): Script => script`c3x_problem=$( ${requirePrivate("owned", [socket], server)} 2>&1) || {
  [ -e ${socket} ] || c3x_problem=${`the socket ${socket} is missing or inaccessible. Start the server in an earlier step`}
  printf '%s\n' "$c3x_problem" >&2
  exit 1
}`;
