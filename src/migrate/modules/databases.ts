/** @module Translates the modules for PostgreSQL and MySQL. */
import {
  call,
  type Expr,
  hcl,
  index,
  list,
  literal,
  literalValue,
  object,
  template,
  toExpr,
} from "../expression/expr.ts";
import { and, conditional, equals, firstValid, not, orElse } from "../expression/logic.ts";
import { setsPasswordOnce } from "./accounts.ts";
import type { ModuleTask, ModuleTranslator, Settings, StepDraft } from "./module-translator.ts";
import {
  branch,
  demand,
  hasSample,
  isOneOf,
  isPossible,
  isSet,
  isTrue,
  onlyIf,
  restrict,
  takeDefaults,
  takeNonEmpty,
  takePresence,
  takeRequired,
  takeState,
} from "./parameters/choices.ts";
import { conditionalCommand, sh } from "./parameters/shell-words.ts";
import { foldString, matchParts, replaceAll, splitAt, textIfSet } from "./parameters/strings.ts";

/** Takes the login. Both of Ansible's collections prefer the socket to the host `localhost`. */
function takeLogin(task: ModuleTask, hostAliases: readonly string[] = []): Settings {
  const [host, socket] = [
    task.takeString("login_host", ...hostAliases),
    task.takeString("login_unix_socket", "unix_socket"),
  ];
  const isLocal = and(isSet(socket), isOneOf(orElse(host, "localhost"), ["localhost"]));
  return {
    login_host: (host ?? socket) && conditional(isLocal, socket ?? null, host ?? null),
    login_port: task.take("login_port", "port"),
    login_user: task.takeString("login_user", "login"),
    login_password: task.takeString("login_password"),
  };
}

function takePostgresLogin(task: ModuleTask): Settings {
  takeDefaults(task, { session_role: null, ssl_mode: "prefer" });
  return takeLogin(task, ["host"]);
}

const postgresqlDb: ModuleTranslator = {
  names: ["postgresql_db"],
  becomes: "`postgresql_database`",
  translate(task) {
    takeDefaults(task, { maintenance_db: "postgres", force: false });
    const [collation, characters] = [task.takeString("lc_collate"), task.takeString("lc_ctype")];
    const isSame =
      collation?.source === characters?.source
        ? literal(true)
        : equals(collation ?? null, characters ?? null);
    demand(
      task,
      isSame,
      "The translation of postgresql_db needs the same value for lc_collate and lc_ctype.",
    );
    const settings = {
      name: takeRequired(task, "name", "db"),
      owner: task.takeString("owner"),
      encoding: task.takeString("encoding"),
      locale: collation,
      template: task.takeString("template"),
      connection_limit: task.take("conn_limit"),
      state: takePresence(task),
      ...takePostgresLogin(task),
    };
    return [{ kind: "postgresql_database", settings }];
  },
};

const postgresqlExt: ModuleTranslator = {
  names: ["postgresql_ext"],
  becomes: "A `command` that runs `psql`. Consider the setting `extensions` of `postgresql_database`.",
  translate(task) {
    const [name, database] = [takeRequired(task, "name", "ext"), takeRequired(task, "login_db", "db")];
    const isPresent = equals(takeState(task), "present");
    const schema = takeNonEmpty(task, "schema");
    const login = takePostgresLogin(task);
    const statement = template(
      conditional(isPresent, "CREATE", "DROP"),
      ' EXTENSION :"name"',
      conditional(and(isPresent, isSet(schema)), ' SCHEMA :"schema"', ""),
      conditional(isTrue(task.takeBool("cascade")), " CASCADE", ""),
    );
    const psql = sh`psql -XAtw -v ON_ERROR_STOP=1 -v name=${name}`;
    const run = template(
      "echo '",
      statement,
      "' | ",
      psql,
      textIfSet(schema, (one) => sh` -v schema=${one}`),
    );
    const count = `echo "SELECT count(*) FROM pg_extension WHERE extname = :'name'" | `;
    const unless = template(count, psql, " | grep -qx ", conditional(isPresent, "1", "0"));
    return [
      conditionalCommand(run, unless, template(database, "/", name), {
        environment: object({
          PGDATABASE: database,
          PGUSER: orElse(toExpr(login.login_user ?? null), "postgres"),
          PGHOST: login.login_host,
          PGPORT: login.login_port,
        }),
        secret_environment: login.login_password && object({ PGPASSWORD: login.login_password }),
      }),
    ];
  },
};

const roleFlags = {
  login: "LOGIN",
  superuser: "SUPERUSER",
  create_database: "CREATEDB",
  create_role: "CREATEROLE",
  replication: "REPLICATION",
  bypass_rls: "BYPASSRLS",
  inherit: "INHERIT",
};

/** Builds true for a flag such as `CREATEDB`, false for `NOCREATEDB`, and null if the list has neither. */
function readRoleFlag(flags: Expr | undefined, flag: string): Expr {
  const known = flags === undefined ? "" : literalValue(flags);
  const pattern = `\\b(NO)?${flag}\\b`;
  if (known === undefined)
    return firstValid(hcl("bool")`regex(${`(?i)${pattern}`}, ${flags!})[0] == null`, null);
  const match = new RegExp(pattern, "i").exec(String(known));
  return literal(match && match[1] === undefined);
}

const postgresqlUser: ModuleTranslator = {
  names: ["postgresql_user"],
  becomes: "`postgresql_role`",
  translate(task) {
    takeDefaults(task, { no_password_changes: false, fail_on_user: true });
    const flags = task.takeString("role_attr_flags");
    const attributes = Object.fromEntries(
      Object.entries(roleFlags).map(([name, flag]) => [name, readRoleFlag(flags, flag)]),
    );
    const password = task.takeString("password");
    // Ansible lets every new role log in, and Conn3x only one with a password.
    const needsLogin = and(not(isSet(attributes.login)), not(isSet(password)));
    const settings = {
      name: takeRequired(task, "name", "user"),
      password,
      ...attributes,
      login: orElse(attributes.login, onlyIf(not(isSet(password)), true)),
      connection_limit: task.take("conn_limit"),
      valid_until: task.takeString("expires"),
      state: takePresence(task),
      ...takePostgresLogin(task),
    };
    return [
      {
        kind: "postgresql_role",
        settings,
        ignoreDrift:
          literalValue(attributes.login) === null && isPossible(needsLogin) ? ["login"] : undefined,
      },
    ];
  },
};

const postgresqlPrivs: ModuleTranslator = {
  names: ["postgresql_privs"],
  becomes: "`postgresql_grant`, for a database, a schema, tables or sequences.",
  translate(task) {
    takeDefaults(task, { target_roles: null, fail_on_role: true });
    task.differ(
      "complete-list",
      "Other privileges of the role on the object are revoked, and state: absent revokes all of them.",
    );
    const database = takeRequired(task, "login_db", "db", "database");
    const type = orElse(task.takeString("type"), "table");
    restrict(task, "type", type, ["table", "sequence", "schema", "database"]);
    const [roles, objects, schema] = [
      takeRequired(task, "roles", "role"),
      task.takeString("objs", "obj"),
      task.takeString("schema"),
    ];
    const privileges = conditional(
      equals(takeState(task), "absent"),
      list([]),
      orElse(task.takeList("privs", "priv"), list([])),
    );
    const rest = {
      privileges,
      grant_option: task.takeBool("grant_option", "admin_option"),
      ...takePostgresLogin(task),
    };
    const pairs = splitAt(roles, /\s*,\s*/).flatMap((role) =>
      (objects ? splitAt(objects, /\s*,\s*/) : [undefined]).map((object) => ({
        role,
        object: object && objects?.nullable ? objects : object,
      })),
    );
    return pairs.map(({ role, object = literal(null) }, at) => {
      const isAll = equals(object, "ALL_IN_SCHEMA");
      const settings = {
        role,
        database: conditional(equals(type, "database"), orElse(object, database), database),
        on: conditional(isAll, template("all_", type, "s"), type),
        schema: conditional(equals(type, "schema"), object, schema ?? null),
        object: onlyIf(and(isOneOf(type, ["table", "sequence"]), not(isAll)), object),
        ...rest,
      };
      return {
        kind: "postgresql_grant",
        settings,
        suffix: at === 0 ? undefined : String(at + 1),
        key: template(role, "/", database, "/", type, "/", orElse(object, "")),
      };
    });
  },
};

function takeMysqlLogin(task: ModuleTask): Settings {
  takeDefaults(task, { check_implicit_admin: false, sql_log_bin: true });
  restrict(task, "config_file", task.takeString("config_file"), ["~/.my.cnf", "/root/.my.cnf"]);
  return takeLogin(task);
}

const mysqlDb: ModuleTranslator = {
  names: ["mysql_db"],
  becomes: "`mysql_database`. Dumps and imports are manual.",
  translate(task) {
    const settings = {
      name: takeRequired(task, "name", "db"),
      character_set: takeNonEmpty(task, "encoding"),
      collation: takeNonEmpty(task, "collation"),
      state: takePresence(task),
      ...takeMysqlLogin(task),
    };
    return [{ kind: "mysql_database", settings }];
  },
};

/** Matches one entry of `priv`, such as `shop.*:SELECT,INSERT`. */
const grantEntry = /^`?([^.:`/]+)`?\.`?([^:`/]+)`?:([^/()]+)$/;

function grantSettings(entry: Expr): Settings {
  const parsed = call("list", "regex", grantEntry.source, entry);
  const [database, table, words] =
    matchParts(entry, grantEntry) ??
    [0, 1, 2].map((at) => ({ ...index(parsed, at), type: "string" as const }));
  const names = replaceAll(
    foldString(
      words!,
      (text) => text.toUpperCase(),
      (one) => call("string", "upper", one),
    ),
    /\s*,\s*/,
    ",",
  );
  const known = literalValue(names);
  const isPrivilege = (name: string) => name !== "GRANT" && name !== "USAGE";
  return {
    database,
    table: literalValue(table) === "*" ? undefined : table,
    privileges:
      typeof known === "string"
        ? list(known.split(",").filter(isPrivilege))
        : hcl("list")`setsubtract(split(",", ${names}), ["GRANT", "USAGE"])`,
    grant_option:
      typeof known === "string"
        ? known.split(",").includes("GRANT") || undefined
        : hcl("bool")`contains(split(",", ${names}), "GRANT")`,
  };
}

const mysqlUser: ModuleTranslator = {
  names: ["mysql_user"],
  becomes: "`mysql_user`, and `mysql_grant` for each entry of `priv`.",
  translate(task) {
    takeDefaults(task, { encrypted: false, host_all: false, append_privs: false, subtract_privs: false });
    const tls = task.take("tls_requires");
    if (tls)
      demand(
        task,
        hcl("bool")`try(length(${tls}), 0) == 0`,
        "The translation of mysql_user does not support tls_requires.",
      );
    const [name, host, state, login] = [
      takeRequired(task, "name", "user"),
      task.takeString("host"),
      takePresence(task),
      takeMysqlLogin(task),
    ];
    const password = task.takeString("password");
    const settings = {
      name,
      host,
      password,
      plugin: task.takeString("plugin"),
      locked: task.takeBool("locked"),
      state,
      ...login,
    };
    const key = template(name, "@", orElse(host, "localhost"));
    const isInitial = setsPasswordOnce(task) && password !== undefined;
    const mayUseSocket = hasSample(task, name, /^(root|mysql)$/) || /root/.test(name.source);
    const isLocal = !host || hasSample(task, host, /^localhost$/) || !task.sample(host);
    if (password && !isInitial && mayUseSocket && isLocal) task.differ("socket-login");
    const priv = task.take("priv");
    if (
      priv?.type === "map" ||
      (priv &&
        literalValue(priv) === undefined &&
        priv.shape?.kind !== "template" &&
        hasSample(task, priv, /\/|\[object/))
    )
      task.manual("The parameter priv has several computed entries. Write a mysql_grant step with for_each.");
    const grants = branch(
      and(isSet(priv), not(equals(orElse(state, "present"), "absent"))),
      (): readonly StepDraft[] => {
        task.differ(
          "complete-list",
          "Other privileges on the same object are revoked, and privileges on other objects are kept.",
        );
        return splitAt(priv!, "/").map((entry, at) => ({
          kind: "mysql_grant",
          suffix: at === 0 ? "grant" : `grant_${at + 1}`,
          key,
          settings: { user: name, host, ...grantSettings(entry), ...login },
        }));
      },
    );
    return [
      {
        kind: "mysql_user",
        settings,
        key,
        ignoreDrift: isInitial ? ["password"] : undefined,
      },
      ...grants,
    ];
  },
};

export const databaseTranslators: readonly ModuleTranslator[] = [
  postgresqlDb,
  postgresqlExt,
  postgresqlUser,
  postgresqlPrivs,
  mysqlDb,
  mysqlUser,
];
