/** @module Lists a step for every write-only setting, in groups by the programs that the host needs. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { mysql } from "../../contract/database-cases.ts";
import { installCompose } from "../../support/lab/compose.ts";
import type { ProfileName } from "../../support/lab/profiles.ts";

/** Returns the current secret of one of a step's write-only settings. */
type SecretLookup = (setting: string) => string;

/** A step that receives a different secret in each of its write-only settings. */
export interface PlantedCase {
  /** The resource type without `conn3x_`. A type that ends with `_action` is a handler. */
  readonly kind: string;
  /** The write-only settings in HCL. `SECRET` stands for the secret, inside a quoted string. */
  readonly secrets: Readonly<Record<string, string>>;
  /** The other settings in HCL, separated by semicolons. */
  readonly settings: string;
  /** Returns a script that makes a server accept the secrets. It runs again after a rotation. */
  readonly prepare?: (secret: SecretLookup) => string;
  /**
   * Returns a script that fails unless the secrets have arrived. By default, they must be found below `/srv/planted`,
   * which is where the steps and the HTTP server write them.
   */
  readonly proof?: (secret: SecretLookup) => string;
}

/** Cases that share the preparation of the host. */
export interface PlantedGroup {
  readonly name: string;
  /** The profile of the host. Defaults to the selected profile. */
  readonly profile?: ProfileName;
  readonly setUp: string;
  /** Matches the files outside `/srv/planted` in which the programs on the host are meant to store the secrets. */
  readonly stores?: RegExp;
  readonly cases: readonly PlantedCase[];
}

const text = '"SECRET"';
const map = '{ TOKEN = "SECRET" }';
const install = (packages: string) =>
  `DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${packages}`;
const readScript = (path: string) => readFileSync(join(import.meta.dirname, path), "utf8");

const edit = (kind: string, setting: string, settings: string, value = text): PlantedCase => ({
  kind,
  secrets: { [setting]: value },
  settings: `path = "/srv/planted/${kind}"; create = true; ${settings}`,
});

const command = (kind: string): PlantedCase => ({
  kind,
  secrets: { secret_environment: map, stdin: text },
  settings: `run = "(printenv TOKEN && cat) | tee /srv/planted/${kind}"`,
});

const basics: PlantedGroup = {
  name: "files, accounts and scripts",
  setUp: "",
  stores: /^\/etc\/n?shadow|^\/var\/cache\/debconf\/passwords\.dat/,
  cases: [
    {
      kind: "file",
      secrets: { secret_content: text },
      settings: 'path = "/srv/planted/file"; mode = "0600"',
    },
    edit("line", "secret_line", 'regexp = "^PW="; validate = "cat %s"', '"PW=SECRET"'),
    edit("block", "secret_content", 'name = "db"'),
    edit("ini", "secret_value", 'key = "pw"'),
    edit("json_value", "secret_value", 'key = ["db"]', map),
    edit("yaml_value", "secret_value", 'key = ["pw"]'),
    edit("toml_value", "secret_value", 'key = ["pw"]'),
    {
      kind: "user",
      secrets: { password_hash: 'format("$6$salt$%s", "SECRET")' },
      settings: 'name = "planted"',
      proof: (secret) => `getent shadow planted | grep -F '${secret("password_hash")}'`,
    },
    {
      kind: "debconf",
      secrets: { password: text },
      settings: 'question = "planted/password"',
      proof: (secret) => `echo GET planted/password | debconf-communicate | grep -F '${secret("password")}'`,
    },
    command("command"),
    command("command_action"),
    {
      kind: "custom",
      secrets: { secret_want: text, secret_environment: map },
      settings: `name = "planted"; read = "printenv TOKEN >/srv/planted/read && cat /srv/planted/custom"; create = "printenv CONN3X_WANT >/srv/planted/custom"; update = "printenv CONN3X_WANT >/srv/planted/custom"; delete = "rm /srv/planted/custom"`,
    },
    {
      kind: "custom_facts",
      secrets: { secret_environment: map },
      settings: 'read = "printenv TOKEN >/srv/planted/facts && echo {}"',
    },
    {
      kind: "query",
      secrets: { secret_environment: map },
      settings: 'run = "printenv TOKEN | tee /srv/planted/query"',
    },
  ],
};

const server = "http://127.0.0.1:8099";
const download = { authorization: '"Bearer SECRET"', secret_headers: map, proxy_login: '"me:SECRET"' };
const archive = `url = "${server}/app.tar"; checksum_url = "${server}/sums"; proxy = "${server}"`;

const transfers: PlantedGroup = {
  name: "downloads and HTTP requests",
  setUp: `${install("curl git")}
cat >/usr/local/bin/recording-server <<'END'
${readScript("recording-server.sh")}END
chmod +x /usr/local/bin/recording-server
printf '[Socket]\\nListenStream=127.0.0.1:8099\\nAccept=yes\\n' >/etc/systemd/system/recording.socket
printf '[Service]\\nExecStart=/usr/local/bin/recording-server\\nStandardInput=socket\\nStandardError=journal\\n' >/etc/systemd/system/recording@.service
systemctl start recording.socket
mkdir /srv/planted/www && cd /srv/planted/www
echo app >app && tar -cf app.tar app && sha256sum app.tar >sums
git init -q -b main app.git && cd app.git
git -c user.name=lab -c user.email=lab@example.com commit -q --allow-empty -m first && git tag v1`,
  cases: [
    { kind: "download", secrets: download, settings: `path = "/srv/fetched/app.tar"; ${archive}` },
    { kind: "archive", secrets: download, settings: `path = "/srv/fetched/unpacked"; ${archive}` },
    {
      kind: "release_directory",
      secrets: { ...download, secret_environment: map },
      settings: `path = "/srv/fetched/a"; version = "v1"; ${archive}; build = ["printenv TOKEN | tee /srv/planted/build"]`,
    },
    {
      kind: "release_directory",
      secrets: { login_password: text },
      settings: `path = "/srv/fetched/b"; version = "v1"; repository = "${server}/app.git"`,
    },
    {
      kind: "git",
      secrets: { login_password: text },
      settings: `path = "/srv/fetched/checkout"; url = "${server}/app.git"; ref = "main"`,
    },
    {
      kind: "http_request",
      secrets: { secret_headers: map, secret_body: 'jsonencode({ token = "SECRET" })' },
      settings: `url = "${server}/object"`,
    },
  ],
};

/** Returns a step that logs in as an administrator of its own. The step fails unless the password arrives. */
const withLogin = (
  createAdministrator: (name: string, password: string) => string,
  { kind, secrets, settings, proof = () => "true" }: PlantedCase,
): PlantedCase => ({
  kind,
  secrets: { ...secrets, login_password: text },
  settings: `${settings}; login_host = "127.0.0.1"; login_user = "${kind}"`,
  prepare: (secret) => createAdministrator(kind, secret("login_password")),
  proof,
});

const postgresql: PlantedGroup = {
  name: "PostgreSQL",
  setUp: `${install("postgresql")} && systemctl start postgresql && ln -s /usr/lib/postgresql/*/bin/psql /usr/local/bin/`,
  cases: (
    [
      {
        kind: "postgresql_role",
        secrets: { password: text },
        settings: 'name = "shop"; on_remove = "delete"',
        proof: (secret) =>
          `PGPASSWORD='${secret("password")}' psql -h 127.0.0.1 -U shop -c 'SELECT 1' postgres`,
      },
      { kind: "postgresql_database", secrets: {}, settings: 'name = "shop"; on_remove = "delete"' },
      {
        kind: "postgresql_grant",
        secrets: {},
        settings: 'role = "shop"; database = "shop"; on = "database"; privileges = ["CREATE"]',
      },
    ] satisfies PlantedCase[]
  ).map((one) =>
    withLogin(
      (name, password) =>
        // The journal records the arguments of runuser, so the password is passed on standard input.
        `echo "CREATE ROLE ${name} SUPERUSER LOGIN; ALTER ROLE ${name} PASSWORD '${password}';" | runuser -u postgres -- psql -c 'SET log_min_error_statement = panic' -f -`,
      one,
    ),
  ),
};

const mariadb: PlantedGroup = {
  name: "MariaDB",
  setUp: `${install("mariadb-server")} && systemctl start mariadb`,
  cases: (
    [
      { kind: "mysql_database", secrets: {}, settings: 'name = "shop"; on_remove = "delete"' },
      {
        kind: "mysql_user",
        secrets: { password: text },
        settings: 'name = "shop"; on_remove = "delete"',
        proof: (secret) => `MYSQL_PWD='${secret("password")}' mysql -h 127.0.0.1 -u shop -e 'DO 1'`,
      },
      {
        kind: "mysql_grant",
        secrets: {},
        settings: 'user = "shop"; database = "shop"; privileges = ["SELECT"]',
      },
    ] satisfies PlantedCase[]
  ).map((one) =>
    withLogin(
      (name, password) =>
        mysql(`GRANT ALL ON *.* TO ${name}@localhost IDENTIFIED BY '${password}' WITH GRANT OPTION`),
      one,
    ),
  ),
};

const containers: PlantedGroup = {
  name: "containers",
  setUp: `engines=docker\n${readScript("../../support/lab/container-engines.sh")}`,
  stores: /^\/var\/lib\/docker\//,
  cases: [
    {
      kind: "container",
      secrets: { secret_environment: map },
      settings: 'name = "planted"; engine = "docker"; image = "localhost/web:1"',
      proof: (secret) => `docker inspect planted | grep -F '${secret("secret_environment")}'`,
    },
  ],
};

const compose: PlantedGroup = {
  name: "compose",
  profile: "debian-13",
  setUp: `engines=docker\n${installCompose}`,
  // The plan passes the variables to Compose in an unlinked file in memory.
  stores: /^\/(?:var\/lib\/docker\/|run\/docker\/|srv\/project\/|dev\/shm\/conn3x-compose\.)/,
  cases: [
    {
      kind: "compose",
      secrets: { secret_environment: map },
      settings:
        'name = "planted"; engine = "docker"; directory = "/srv/project"; content = "services: { web: { image: localhost/web:1, environment: [TOKEN] } }"',
      proof: (secret) => `docker inspect planted-web-1 | grep -F '${secret("secret_environment")}'`,
    },
  ],
};

/** The groups, by name. Only `basics` needs no further packages. */
const roles: PlantedGroup = {
  name: "Ansible roles",
  setUp: install("python3"),
  cases: [
    {
      kind: "ansible",
      secrets: { secret_vars: map },
      settings: `role = "${join(import.meta.dirname, "../../fixtures/ansible-roles/token")}"`,
    },
  ],
};

export const plantedGroups = { roles, basics, transfers, postgresql, mariadb, containers, compose } as const;
